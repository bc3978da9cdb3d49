import { pathToFileURL } from 'node:url';
import { AppError } from '@/common/base/errors';
import type { CommandOutline } from '@/common/node/cli/command-outline';

/** The launcher parses these options itself. A test compares them with its help. */
export const LAUNCHER_OUTLINE: CommandOutline = {
  path: 'start',
  summary: 'Run the server, the dashboard and a local agent.',
  arguments: [],
  choices: [],
  options: [
    { flag: '--port', help: 'Port to listen on.' },
    { flag: '--host', help: 'Address to listen on.' },
    { flag: '--data', help: 'Data directory.' },
    { flag: '--name', help: 'Node name of this machine.' },
    { flag: '--agent', help: 'Local agent.', choices: ['on', 'off', 'existing'] },
    { flag: '--demo', help: 'Run the demo site, optionally with this number of agents.' },
    { flag: '--open', help: 'Open the dashboard in a browser.', hasValue: false },
  ].map((option) => ({ hasValue: true, choices: [], ...option })),
};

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
