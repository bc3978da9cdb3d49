import { AppError } from '@/common/base/errors';
import type { CommandTools } from './define-command';
import { waitUntil } from './wait-until';

/** @returns what the agent is still waiting for; empty once every collector has run */
export function waitInitialized(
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
