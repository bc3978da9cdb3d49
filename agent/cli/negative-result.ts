import { AppError } from '@/common/base/errors';
import type { ExitCode } from './define-command';
import type { Output } from './output';

/** Treats a rejection by the agent as a negative result, not as a connection failure. */
export async function negativeResult(
  out: Pick<Output, 'error'>,
  run: () => Promise<ExitCode>,
): Promise<ExitCode> {
  try {
    return await run();
  } catch (error) {
    if (!AppError.is(error) || error.code === 'UNREACHABLE') throw error;
    out.error(error.message);
    return 2;
  }
}
