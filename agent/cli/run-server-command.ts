import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { AppError } from '@/common/base/errors';

/**
 * Runs the server program for `opsbro server …` and returns its exit code.
 * @param program its path; `undefined` if only the agent is installed
 * @throws {AppError} UNREACHABLE if it is not installed
 */
export async function runServerCommand(
  program: string | undefined,
  words: readonly string[],
): Promise<number> {
  if (program === undefined) {
    throw new AppError(
      'UNREACHABLE',
      'Only the agent is installed here. Run this command on the server host.',
    );
  }
  const child = spawn(process.execPath, [program, ...words], { stdio: 'inherit' });
  // Ctrl-C reaches both processes. The child decides when to exit.
  const ignore = () => undefined;
  process.on('SIGINT', ignore);
  const [code, signal] = await once(child, 'close');
  process.off('SIGINT', ignore);
  return typeof code === 'number' ? code : 128 + constants.signals[signal as NodeJS.Signals];
}
