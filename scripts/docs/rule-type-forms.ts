// The fields of the rule form. The server cannot import the rule types, so it reads this file.
import { z } from 'zod';
import { RULE_TYPES } from '@/agent/compliance/definitions/rule-types';
import type { RuleField, RuleFieldKind, RuleTypeForm } from '@/common/packs/rule-form';
import { fieldText } from '@/server/packs/forms/rule-field-text';

type Schema = z.core.JSONSchema.JSONSchema;

export function ruleTypeFormsText(): string {
  const forms = RULE_TYPES.map(({ name, summary, parameters }): RuleTypeForm => {
    const { properties = {}, required = [] } = jsonSchema(parameters, 'input');
    // The input schema omits the default of a transformed value.
    const parsed = jsonSchema(parameters, 'output').properties ?? {};
    const fields = Object.entries(properties).map(([key, each]): RuleField => {
      const schema: Schema = Object(each);
      const kind = kindOf(schema);
      return {
        name: key,
        kind,
        help: schema.description ?? '',
        isRequired: required.includes(key),
        fallback: fieldText({ kind }, schema.default ?? Object(parsed[key]).default),
        choices: (schema.enum ?? []).map(String),
      };
    });
    return { name, summary, fields };
  });
  return `[\n${forms.map((form) => JSON.stringify(form)).join(',\n')}\n]\n`;
}

function jsonSchema(schema: z.ZodType, io: 'input' | 'output'): Schema {
  return z.toJSONSchema(schema, { io, unrepresentable: 'any' });
}

function kindOf({ type, anyOf = [], ...schema }: Schema): RuleFieldKind {
  const types = [type, ...anyOf.map((each) => each.type)].flat();
  if (schema.enum !== undefined) return 'choice';
  if (types.includes('boolean')) return 'boolean';
  if (types.includes('integer')) return 'number';
  if (type === 'array') return 'list';
  if (type === 'object') return 'mapping';
  return schema.multiline === true ? 'lines' : 'text';
}
