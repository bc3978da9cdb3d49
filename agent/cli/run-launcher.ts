import { pathToFileURL } from 'node:url';
import { AppError } from '@/common/base/errors';

interface Launcher {
  launch(args: readonly string[]): void;
}

/**
 * Runs `opsbro start` in this process, so that signals reach the launcher directly. The launcher
 * keeps the process alive and sets its own exit code.
 * @param serverProgram `dist/server/cli.mjs`; `undefined` if only the agent is installed
 */
export async function runLauncher(
  serverProgram: string | undefined,
  args: readonly string[],
): Promise<number> {
  if (serverProgram === undefined) {
    throw new AppError(
      'NOT_FOUND',
      'This installation contains only the agent. Run "opsbro agent start", or install the full OpsBro package.',
    );
  }
  const url = new URL('../../scripts/lib/launcher.mjs', pathToFileURL(serverProgram));
  const launcher: Launcher = await import(url.href);
  launcher.launch(args);
  return 0;
}
