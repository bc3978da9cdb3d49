import type { LocalClient } from '@/agent/api/local/local-client';
import { AppError } from '@/common/base/errors';
import type { CommandTools } from './define-command';

/** The agent of this machine, for what can do without; `undefined` when none answers. */
export async function runningAgent(given: CommandTools): Promise<LocalClient | undefined> {
  try {
    return await given.agent();
  } catch (error) {
    if (AppError.is(error) && error.code === 'UNREACHABLE') return undefined;
    throw error;
  }
}
