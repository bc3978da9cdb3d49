import { z } from 'zod';
import { valueClaims } from '../definitions/claims';
import { COMPLIANT, defineRuleType } from '../definitions/define-rule-type';
import { accountId, accountName } from '../definitions/parameter-schemas';

const COMMAND_MS = 30_000;

export const group = defineRuleType({
  name: 'group',
  summary: 'Manages a user group.',
  parameters: z.strictObject({
    name: accountName.describe('Group name.'),
    gid: accountId.optional().describe('GID. Default: any.'),
  }),
  manages: ({ name, gid }) => valueClaims(`group ${name}`, { GID: gid }),
  async inspect({ name, gid }, machine) {
    const { groups } = await machine.accounts();
    const found = groups.find((each) => each.name === name);
    if (found !== undefined && (gid === undefined || gid === found.gid)) return COMPLIANT;
    const number = gid === undefined ? [] : ['--gid', String(gid)];
    const words = [found === undefined ? 'groupadd' : 'groupmod', ...number, '--', name];
    const differences = [
      found === undefined
        ? { what: `group ${name}`, expected: 'a group', found: 'nothing' }
        : { what: `gid of group ${name}`, expected: String(gid), found: String(found.gid) },
    ];
    const object = `group ${name}`;
    return { differences, changes: [{ is: 'command', object, words, timeoutMs: COMMAND_MS }] };
  },
});
