import { pathToFileURL } from 'node:url';
import { AppError } from '@/common/base/errors';

/**
 * Runs the server program for `opsbro server …` in this process, so that signals reach it directly.
 * It exits with its own code.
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
      'Only the agent is installed here. Run this command on the server host, or install the full OpsBro package.',
    );
  }
  process.argv = [process.execPath, program, ...words];
  await import(pathToFileURL(program).href);
  return 0;
}
