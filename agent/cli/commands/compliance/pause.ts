import { userInfo } from 'node:os';
import { z } from 'zod';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'compliance pause',
  summary: 'Pause changes on this host, even across restarts. Auditing continues.',
  options: {},
  arguments: { why: z.string().optional().describe('Reason.') },
  async run({ arguments: { why }, agent, out }) {
    const who = nameOfUser();
    const { reason } = await (await agent()).pauseChanges(
      why === undefined ? who : `${who}: ${why}`,
    );
    out.line(reason);
    return 0;
  },
});

/** The user may have no passwd entry, as in containers. */
function nameOfUser(): string {
  try {
    return userInfo().username;
  } catch {
    return `user ${process.getuid?.()}`;
  }
}
