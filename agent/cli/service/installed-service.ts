import { readFileSync } from 'node:fs';
import { SYSTEM_DATA_DIRECTORY } from '@/agent/platform/system-paths';
import { AppError } from '@/common/base/errors';
import type { Machine } from '@/common/node/machine';
import { detectServiceManager } from './detect-manager';
import type { ServiceManager } from './service-manager';

export interface InstalledService {
  readonly manager: ServiceManager;
  /** The options that it starts the agent with; `undefined` if they are quoted or were edited. */
  readonly paths: { readonly data: string; readonly config: string | undefined } | undefined;
}

const START = /\bagent start --data ([\w@+=:,./-]+)(?: --config ([\w@+=:,./-]+))?'?$/m;

export function installedService(machine: Machine): InstalledService | undefined {
  const manager = findManager(machine);
  if (manager?.isInstalled() !== true) return undefined;
  if (manager.kind === 'windows')
    return { manager, paths: { data: SYSTEM_DATA_DIRECTORY, config: undefined } };
  const [, data, config] = START.exec(readFileSync(machine.path(manager.file), 'utf8')) ?? [];
  return { manager, paths: data === undefined ? undefined : { data, config } };
}

function findManager(machine: Machine): ServiceManager | undefined {
  try {
    return detectServiceManager(machine);
  } catch (error) {
    if (AppError.is(error)) return undefined;
    throw error;
  }
}
