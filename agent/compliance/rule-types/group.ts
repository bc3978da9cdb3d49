import { z } from 'zod';
import { valueClaims } from '../definitions/claims';
import { COMPLIANT, defineRuleType } from '../definitions/define-rule-type';
import { accountId, accountName, yesOrNo } from '../definitions/parameter-schemas';
import { directoryAccounts, directoryFinding } from '../inspection/users/directory-accounts';
import { systemIdFinding } from '../inspection/users/system-ids';

const COMMAND_MS = 30_000;

export const group = defineRuleType({
  name: 'group',
  summary: 'Manages a user group.',
  proof:
    '/etc/group has the group with that GID, or getent finds it in a directory service. With system and no gid, the GID is outside the range of regular groups in /etc/login.defs.',
  parameters: z.strictObject({
    name: accountName.describe('Group name.'),
    gid: accountId.optional().describe('GID. Default: any.'),
    system: yesOrNo
      .optional()
      .describe('Set to true to create it with a system GID. An existing group is not renumbered.'),
  }),
  manages: ({ name, gid }) => valueClaims(`group ${name}`, { GID: gid }),
  async inspect({ name, gid, system }, machine) {
    const { groups } = await machine.accounts();
    const local = groups.find((each) => each.name === name);
    const found = local ?? (await directoryAccounts('group', name, machine)).groups[0];
    if (found !== undefined && system && gid === undefined)
      return systemIdFinding(`group ${name}`, 'GID', found.gid, machine.files);
    if (found !== undefined && (gid === undefined || gid === found.gid)) return COMPLIANT;
    const number = gid === undefined ? [] : ['--gid', String(gid)];
    const words = [...programFor(found === undefined, system), ...number, '--', name];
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

function programFor(isNew: boolean, isSystem = false): string[] {
  if (!isNew) return ['groupmod'];
  return isSystem ? ['groupadd', '--system'] : ['groupadd'];
}
