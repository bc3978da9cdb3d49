import { z } from 'zod';
import { valueClaims } from '../definitions/claims';
import { COMPLIANT, defineRuleType } from '../definitions/define-rule-type';
import { accountId, accountName } from '../definitions/parameter-schemas';
import { directoryAccounts, directoryFinding } from '../inspection/users/directory-accounts';

const COMMAND_MS = 30_000;

export const group = defineRuleType({
  name: 'group',
  summary: 'Manages a user group.',
  proof: '/etc/group has the group with that GID, or getent finds it in a directory service.',
  parameters: z.strictObject({
    name: accountName.describe('Group name.'),
    gid: accountId.optional().describe('GID. Default: any.'),
  }),
  manages: ({ name, gid }) => valueClaims(`group ${name}`, { GID: gid }),
  async inspect({ name, gid }, machine) {
    const { groups } = await machine.accounts();
    const local = groups.find((each) => each.name === name);
    const found = local ?? (await directoryAccounts('group', name, machine)).groups[0];
    if (found !== undefined && (gid === undefined || gid === found.gid)) return COMPLIANT;
    const number = gid === undefined ? [] : ['--gid', String(gid)];
    const words = [found === undefined ? 'groupadd' : 'groupmod', ...number, '--', name];
    const differences = [
      found === undefined
        ? { what: `group ${name}`, expected: 'a group', found: 'nothing' }
        : { what: `gid of group ${name}`, expected: String(gid), found: String(found.gid) },
    ];
    if (found !== local) return directoryFinding(differences);
    const object = `group ${name}`;
    return { differences, changes: [{ is: 'command', object, words, timeoutMs: COMMAND_MS }] };
  },
});
