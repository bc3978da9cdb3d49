import { z } from 'zod';
import { parseJson } from '@/common/base/json';
import { defineCommand } from '../../../define-command';
import { openConfig } from '../../../open-config';
import { UsageError } from '../../../usage-error';

export default defineCommand({
  path: 'agent parameters set',
  summary: 'Write a setting to the configuration file, preserving comments.',
  options: {},
  arguments: {
    parameter: z
      .string()
      .describe('Setting, such as name, outbox.maxAge or collectors.sshd.enabled.'),
    value: z.string().describe('Value. Write a list in JSON, such as ["a", "b"].'),
  },
  async run(given) {
    const { out } = given;
    const { parameter, value } = given.arguments;
    if (['groups', 'seeds', 'gossip.seeds'].includes(parameter)) {
      throw new UsageError(
        `${parameter} is a list: see "opsbro agent parameters add" and "remove".`,
      );
    }
    const file = openConfig(given);
    file.set(parameter, parameter.endsWith('.enabled') ? flagOf(value) : (listOf(value) ?? value));
    file.write();
    out.line(`${file.path}: ${parameter} is set. Restart the agent to apply it.`);
    return 0;
  },
});

function listOf(text: string): string[] | undefined {
  return z.array(z.string()).safeParse(parseJson(text)).data;
}

/** All other values can be written as strings. */
function flagOf(text: string): string | boolean {
  return text === 'true' || text === 'false' ? text === 'true' : text;
}
