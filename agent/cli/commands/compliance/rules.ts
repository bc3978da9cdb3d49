import { z } from 'zod';
import {
  findRuleType,
  RULE_TYPE_NAMES,
  RULE_TYPES,
} from '@/agent/compliance/definitions/rule-types';
import { AppError } from '@/common/base/errors';
import { didYouMean } from '@/common/base/nearest';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'compliance rules',
  summary: 'List rule types, or the parameters of one.',
  options: { json: jsonOption },
  arguments: { type: z.string().optional().describe('A type, such as file-rights.') },
  async run({ options, arguments: { type }, out }) {
    if (type === undefined) {
      const types = RULE_TYPES.map(({ name, summary }) => ({ name, summary }));
      if (options.json) out.json(types);
      else {
        await out.table({
          columns: [{ title: 'type' }, { title: 'description', flexible: true }],
          rows: types.map(({ name, summary }) => [name, summary]),
        });
      }
      return 0;
    }
    const found = findRuleType(type);
    if (found === undefined) {
      throw new AppError(
        'NOT_FOUND',
        `Unknown rule type ${type}; ${didYouMean(type, RULE_TYPE_NAMES)}.`,
      );
    }
    const { name, summary } = found;
    const form = formOf(found.parameters);
    const parameters = Object.entries(form.properties).map(([key, { description = '' }]) => {
      return { name: key, isRequired: form.required.includes(key), help: description };
    });
    if (options.json) {
      out.json({ name, summary, parameters });
      return 0;
    }
    out.line(`${out.paint('bold', name)}: ${summary}`);
    out.line();
    await out.table({
      columns: [{ title: 'parameter' }, { title: '' }, { title: 'description', flexible: true }],
      rows: parameters.map((each) => [each.name, each.isRequired ? 'needed' : '', each.help]),
    });
    return 0;
  },
});

const documented = z.object({
  properties: z.record(z.string(), z.object({ description: z.string().optional() })).default({}),
  required: z.array(z.string()).default([]),
});

/** The documentation of a type is its schema. */
function formOf(parameters: z.ZodType): z.output<typeof documented> {
  return documented.parse(z.toJSONSchema(parameters, { io: 'input', unrepresentable: 'any' }));
}
