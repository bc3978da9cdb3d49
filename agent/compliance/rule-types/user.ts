import { z } from 'zod';
import type { Difference } from '@/common/compliance/compliance';
import { defineRuleType } from '../define-rule-type';
import { accountId, accountName, path } from '../parameter-schemas';

const COMMAND_MS = 30_000;

export const user = defineRuleType({
  name: 'user',
  originalName: 'system-user',
  summary: 'Manages a user. Omitted attributes are unchanged.',
  parameters: z.strictObject({
    name: accountName.describe('User name.'),
    uid: accountId.optional().describe('UID.'),
    gid: z
      .union([accountId, accountName], 'expected a GID or a group name')
      .optional()
      .describe('Primary group, by GID or name.'),
    display_name: z
      .string()
      .regex(/^[^:,\n\0]{0,256}$/, 'expected a name without : and ,')
      .optional()
      .describe('Full name.'),
    home_dir: path.optional().describe('Home directory. Existing files are not moved.'),
    shell: path.optional().describe('Login shell.'),
  }),
  async inspect({ name, ...wanted }, machine) {
    const { users, groups } = await machine.accounts();
    const gid = groups.find((group) => group.name === wanted.gid)?.gid ?? wanted.gid;
    const found = users.find((each) => each.name === name);
    const settings = [
      ['--uid', 'uid', wanted.uid, found?.uid],
      ['--gid', 'gid', gid, found?.gid],
      ['--comment', 'display name', wanted.display_name, found?.displayName],
      ['--home-dir', 'home', wanted.home_dir, found?.home],
      ['--shell', 'shell', wanted.shell, found?.shell],
    ] as const;
    const wrong = settings.filter(([, , wants, has]) => wants !== undefined && wants !== has);
    if (found !== undefined && wrong.length === 0) return { differences: [], changes: [] };
    const options = wrong.flatMap(([option, , wants]) => [
      option === '--home-dir' && found !== undefined ? '--home' : option,
      String(wants),
    ]);
    const words = [found === undefined ? 'useradd' : 'usermod', ...options, '--', name];
    const differences: Difference[] =
      found === undefined
        ? [{ what: `user ${name}`, expected: 'a user', found: 'nothing' }]
        : wrong.map(([, what, wants, has]) => {
            return {
              what: `${what} of user ${name}`,
              expected: String(wants),
              found: String(has),
            };
          });
    const object = `user ${name}`;
    return { differences, changes: [{ is: 'command', object, words, timeoutMs: COMMAND_MS }] };
  },
});
