// JSON Schemas of pack files, derived from the schemas that agents parse them with.

import { z } from 'zod';
import { RULE_TYPES } from '@/agent/compliance/definitions/rule-types';
import { generatorSchema } from '@/agent/compliance/generators/read-generator';
import { packManifest } from '@/common/base/pack';
import { parameterDefinition } from '@/common/base/parameter';
import { OWN_RULES, ownRuleFile } from '@/common/compliance/read-compliance';
import { ruleModeEntries } from '@/common/compliance/rule-modes';
import { ownDashboard } from '@/common/metrics/read-dashboard';
import { ruleFile } from '@/common/metrics/rules/rule-file';
import { nativeCheck } from '@/common/monitoring/check-schema';
import { ownDetector } from '@/common/monitoring/read-detector';
import { ownRole } from '@/common/monitoring/read-role';
import { watch } from '@/common/monitoring/watch';
import {
  type JsonSchema,
  PACK_SCHEMA_NAMES,
  type PackSchemaName,
} from '@/common/packs/pack-schema';
import { KEY_HELP } from './key-help';

const REFERENCE: JsonSchema = { type: 'string', pattern: '\\{\\{' };

const SCHEMAS: Readonly<Record<PackSchemaName, () => JsonSchema>> = {
  pack: () => convert(packManifest),
  parameters: () => ({
    type: ['object', 'null'],
    // A value of any type sets a parameter that a lower level defines.
    additionalProperties: { anyOf: [convert(parameterDefinition), {}] },
  }),
  check: () => definition(convert(nativeCheck)),
  watch: () => definition(convert(watch)),
  detector: () => definition(convert(ownDetector)),
  role: () => definition(convert(ownRole)),
  compliance: () => definition(complianceSchema()),
  'rule-modes': () => convert(ruleModeEntries),
  generator: () => definition(convert(generatorSchema(undefined))),
  dashboard: () => definition(convert(ownDashboard)),
  'metric-rules': () => convert(ruleFile),
};

export function packSchema(name: PackSchemaName): JsonSchema {
  const schema = SCHEMAS[name]();
  addHelp(schema, KEY_HELP[name], '');
  return schema;
}

/** Renderers by path, relative to the project root. */
export const SCHEMA_FILES: Readonly<Record<string, () => Promise<string>>> = Object.fromEntries(
  PACK_SCHEMA_NAMES.map((name) => [
    `public/schemas/${name}.json`,
    async () => {
      const head = { $schema: 'http://json-schema.org/draft-07/schema#', title: `OpsBro ${name}` };
      return `${JSON.stringify({ ...head, ...packSchema(name) })}\n`;
    },
  ]),
);

function convert(schema: z.ZodType): JsonSchema {
  const { $schema: _, ...converted } = z.toJSONSchema(schema, {
    io: 'input',
    target: 'draft-7',
    unrepresentable: 'any',
    override: ({ zodSchema, jsonSchema }) => widen(zodSchema, jsonSchema as JsonSchema),
  });
  return converted as JsonSchema;
}

/** Adds the spellings that are converted before validation. */
function widen({ _zod: { def } }: z.core.$ZodTypes, schema: JsonSchema): void {
  // Text is read as typed, so `1.10` needs no quotes.
  if (def.type === 'string') schema.type = ['string', 'number'];
  if (def.type === 'object' && schema.required !== undefined)
    schema.required = schema.required.filter(
      (key) => !z.safeParse(def.shape[key] ?? z.never(), undefined).success,
    );
  // Patterns with Unicode properties mean something else without the flag that JSON Schema lacks.
  if (schema.pattern?.includes('\\p{')) delete schema.pattern;
  if (def.type !== 'pipe' || def.in._zod.def.type !== 'transform') return;
  // A list may be written as its one entry, and an expression as a list.
  if (schema.type === 'array' && schema.items !== undefined) {
    schema.anyOf = [{ type: 'array', items: schema.items }, schema.items];
    delete schema.type;
    delete schema.items;
  } else if (schema.anyOf !== undefined) schema.anyOf = [...schema.anyOf, { type: 'array' }];
}

/** A file with only `enabled` switches the definition of a lower level, and needs no other key. */
function definition({ required = [], ...schema }: JsonSchema): JsonSchema {
  const properties = { ...schema.properties, enabled: { type: 'boolean' } };
  const unlessSwitch = { if: { required: ['enabled'], maxProperties: 1 }, else: { required } };
  return { ...schema, properties, ...unlessSwitch };
}

function complianceSchema(): JsonSchema {
  const file = convert(ownRuleFile);
  const { required: _, ...typed } = convert(OWN_RULES.typed);
  const types = RULE_TYPES.map(({ name, summary, parameters }) => [
    name,
    { ...ruleParameters(convert(parameters)), description: summary },
  ]);
  const rule = { ...typed, properties: { ...Object.fromEntries(types), ...typed.properties } };
  const rules = { ...file.properties?.rules, items: rule };
  return { ...file, properties: { ...file.properties, rules, rule: { type: 'object' } } };
}

/** Any parameter can be a reference, and `environments` can supply a required one. */
function ruleParameters({ required = [], properties = {}, ...schema }: JsonSchema): JsonSchema {
  const entries = Object.entries(properties).map(([key, { description = '', ...value }]) => [
    key,
    {
      description: `${required.includes(key) ? 'Required. ' : ''}${description}`,
      ...('default' in value && { default: value.default }),
      anyOf: [value, REFERENCE],
    },
  ]);
  return { ...schema, properties: Object.fromEntries(entries) };
}

function addHelp(schema: JsonSchema, help: Readonly<Record<string, string>>, prefix: string): void {
  for (const [key, inner] of Object.entries(schema.properties ?? {})) {
    const description = help[prefix + key];
    if (description !== undefined) inner.description = description;
    addHelp(inner, help, `${prefix}${key}.`);
  }
  for (const inner of [schema.items, schema.additionalProperties, ...(schema.anyOf ?? [])])
    if (typeof inner === 'object') addHelp(inner, help, prefix);
}
