import { basename, join } from 'node:path';
import type { AgentConfig } from '@/agent/config/config';
import type { Pack } from '@/agent/packs/pack-tree';
import { createFileGuard, type FileGuard } from '@/agent/platform/private-files';
import { SYSTEM_CONFIG_DIRECTORY } from '@/agent/platform/system-paths';
import type { AgentDeps } from './agent-deps';

const SYSTEM_SERVER_DIRECTORY = '/var/lib/opsbro-server';

interface SecretSources {
  readonly packs: () => readonly Pack[];
  readonly secretFiles: () => Iterable<string>;
}

/** Keeps deployed expressions and log alerts from this agent's secrets and private data. */
export function agentFileGuard(
  deps: Pick<AgentDeps, 'config' | 'configPath'>,
  { packs, secretFiles }: SecretSources,
): FileGuard {
  const { dataDirectory } = deps.config;
  return createFileGuard({
    privatePaths: agentPrivatePaths(deps),
    publicPaths: ['log', 'daemon-errors.log'].map((name) => join(dataDirectory, name)),
    secretFiles,
    secrets: () =>
      packs().flatMap(({ parameters }) =>
        parameters.flatMap(({ stored }) => stored?.reveal() ?? []),
      ),
  });
}

/** The files and directories with OpsBro's keys, settings and state. */
export function agentPrivatePaths({
  config,
  configPath = '',
}: Pick<AgentDeps, 'config' | 'configPath'>): string[] {
  const { dataDirectory } = config;
  // A server on this host has every secret, and their key.
  const servers = [
    SYSTEM_SERVER_DIRECTORY,
    basename(dataDirectory) === 'agent' ? join(dataDirectory, '../server') : '',
  ];
  const own = [dataDirectory, SYSTEM_CONFIG_DIRECTORY, configPath, ...credentialFiles(config)];
  return [...own, ...servers].filter(Boolean);
}

function credentialFiles({ http, websocket, exec }: AgentConfig): string[] {
  const listeners = [http ?? [], websocket].flat();
  return [
    ...listeners.flatMap(({ tokenFile, keyFile }) => [tokenFile, keyFile]),
    exec.masterKeyFile,
  ];
}
