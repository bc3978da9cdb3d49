import { waitUntil } from '@/agent/cli/wait-until';
import { AppError } from '@/common/base/errors';
import { type CommandTools, defineCommand } from '../../define-command';
import { timeoutOption } from '../../timeout-option';

export default defineCommand({
  path: 'agent wait-initialized',
  summary: 'Wait until the agent has run all collectors. Exits 2 on timeout.',
  options: { timeout: timeoutOption(30_000) },
  arguments: {},
  async run(given) {
    const reason = await waitInitialized(given, given.options.timeout);
    if (reason !== '') {
      given.out.error(`Timed out. ${reason}`);
      return 2;
    }
    given.out.line('The agent is initialized.');
    return 0;
  },
});

/** @returns what the agent is still waiting for; empty once every collector has run */
function waitInitialized(
  { agent, out }: Pick<CommandTools, 'agent' | 'out'>,
  timeoutMs: number,
): Promise<string> {
  return waitUntil({
    timeoutMs,
    out,
    async ask() {
      try {
        const { pending } = (await (await agent()).info()).collectors;
        return pending === 0 ? '' : `${pending} collectors have not run yet.`;
      } catch (error) {
        if (AppError.is(error) && ['UNREACHABLE', 'BUSY'].includes(error.code))
          return error.message;
        throw error;
      }
    },
    isDone: (reason) => reason === '',
    describe: (reason) => reason,
  });
}
