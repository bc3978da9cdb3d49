import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isNotRunning } from '@/agent/api/local/call-agent';
import { createLocalClient, type LocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { SYSTEM_DATA_DIRECTORY } from '@/agent/config/load-config';
import { isContainerAgent } from '@/agent/platform/container';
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
 * Returns the first agent that responds at `--data`, `OPSBRO_DATA`, `./var/agent` or the system
 * directory. If a directory is specified, only that one is tried. It may also be the directory of
 * `npm start`, which holds both server and agent data.
 * @throws {AppError} UNREACHABLE with instructions to start one; FORBIDDEN if another user owns it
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

/** A running agent may use another directory. */
function elsewhere(search: AgentSearch): string {
  return namedDirectory(search) === undefined ? ', or specify its data directory with --data' : '';
}

/**
 * The command that starts the missing agent. In a checkout it is `npm start`, which also starts a
 * server.
 */
export function startCommand(search: AgentSearch): string {
  if (isContainerAgent) return 'docker compose up --detach';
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
  // The system's `/var` is not a checkout's `var` directory.
  const own = join(search.currentDirectory, 'var', 'agent');
  return isSourceCheckout(search.currentDirectory) || existsSync(own)
    ? [own, SYSTEM_DATA_DIRECTORY]
    : defaultAgentDirectories();
}
