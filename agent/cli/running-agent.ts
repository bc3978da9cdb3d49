import type { LocalClient } from '@/agent/api/local/local-client';
import { AppError } from '@/common/base/errors';
import type { CommandTools } from './define-command';

/** The local agent, for commands that also work without it; `undefined` if none responds. */
export async function runningAgent(given: CommandTools): Promise<LocalClient | undefined> {
  try {
    return await given.agent();
  } catch (error) {
    if (AppError.is(error) && error.code === 'UNREACHABLE') return undefined;
    throw error;
  }
}
