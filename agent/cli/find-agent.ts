import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createLocalClient, isNotRunning, type LocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { SYSTEM_DATA_DIRECTORY } from '@/agent/config/load-config';
import type { Environment } from '@/agent/platform/env';
import { AppError } from '@/common/base/errors';
import { isSourceCheckout } from '@/common/node/install-layout.mjs';
import { defaultAgentDirectories } from './default-agents';

export interface AgentSearch {
  /** `--data` */
  readonly data?: string | undefined;
  readonly environment: Environment;
  readonly currentDirectory: string;
}

/**
 * The agent of `--data`, of `OPSBRO_DATA`, of `./var/agent` or of the system: the first that
 * answers; only the named one when one is named. What is named may also be the folder that `npm
 * start` was given, which holds the server's data beside the agent's.
 * @throws {AppError} UNREACHABLE with how to start one; FORBIDDEN when it is another user's.
 */
export async function findAgent(search: AgentSearch): Promise<LocalClient> {
  const directories = candidates(search);
  for (const directory of directories) {
    const client = createLocalClient(socketPath(directory));
    try {
      await client.info();
      return client;
    } catch (error) {
      if (!AppError.is(error) || error.code !== 'UNREACHABLE') throw error;
      if (isNotRunning(error)) continue;
      throw new AppError(
        'BUSY',
        `The agent at ${client.socketPath} is running but did not respond. Check its log and try again.`,
        { cause: error },
      );
    }
  }
  const named = namedDirectory(search);
  throw new AppError(
    'UNREACHABLE',
    `No agent is running for ${named ?? directories.join(' or ')}; start one with "${startCommand(search)}"${elsewhere(search)}.`,
  );
}

/** One that runs may have been started with another directory. */
function elsewhere(search: AgentSearch): string {
  return namedDirectory(search) === undefined ? ', or specify its data directory with --data' : '';
}

/** What starts the agent that was looked for: in a checkout `npm start` does, with a server for it. */
export function startCommand(search: AgentSearch): string {
  const [first = ''] = candidates(search);
  const isNamed = namedDirectory(search) !== undefined;
  if (!isNamed && isSourceCheckout(search.currentDirectory)) return 'npm start';
  const isLaunched = first !== SYSTEM_DATA_DIRECTORY && first === defaultAgentDirectories()[0];
  return isLaunched ? 'opsbro start' : `opsbro agent start --data ${first}`;
}

function namedDirectory({ data, environment }: AgentSearch): string | undefined {
  return data ?? environment.opsbro.DATA;
}

function candidates(search: AgentSearch): string[] {
  const named = namedDirectory(search);
  if (named !== undefined) return [named, join(named, 'agent')];
  // Every machine has a `/var`, and nothing of ours is in it.
  const own = join(search.currentDirectory, 'var', 'agent');
  return isSourceCheckout(search.currentDirectory) || existsSync(own)
    ? [own, SYSTEM_DATA_DIRECTORY]
    : defaultAgentDirectories();
}
