import { z } from 'zod';
import { defineCommand } from '../../../define-command';
import { jsonOption } from '../../../json-option';
import { openConfig } from '../../../open-config';

export default defineCommand({
  path: 'agent parameters get',
  summary: 'Print a setting from the configuration file. Exits 1 if unset.',
  options: { json: jsonOption },
  arguments: { parameter: z.string().describe('Setting, such as name, groups or outbox.maxAge.') },
  async run(given) {
    const { options, out } = given;
    const { parameter } = given.arguments;
    const file = openConfig(given);
    const value = file.get(parameter);
    if (value === undefined || value === null) {
      out.error(`${parameter} is not set in ${file.path}.`);
      return 1;
    }
    if (options.json) out.json(value);
    else if (Array.isArray(value)) for (const word of value) out.line(String(word));
    else out.line(typeof value === 'string' ? value : JSON.stringify(value));
    return 0;
  },
});
