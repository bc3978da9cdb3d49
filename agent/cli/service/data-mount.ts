import { readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { columnsOf, effectiveOptions } from '@/agent/compliance/inspection/formats/fstab';
import type { AgentConfig } from '@/agent/config/config';
import { AppError } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';
import type { Machine } from '@/common/node/machine';
import { installedService } from './installed-service';

/**
 * Prevents a new identity beneath a file system that is not mounted.
 * @throws {AppError} CONFLICT if there is no key, and fstab lists a missing mount above the directory
 */
export function requireDataMount(machine: Machine, dataDirectory: string): void {
  if (isWindows || !isAbsent(dataDirectory, 'identity/agent.key')) return;
  const mounted = new Set(readTable(machine, '/proc/self/mounts').map(([, point]) => point));
  const missing = readTable(machine, '/etc/fstab').find(([, given = '/', , options = '']) => {
    if (!given.startsWith('/') || effectiveOptions(options).includes('noauto')) return false;
    const point = realPath(given);
    return !mounted.has(point) && `${realPath(dataDirectory)}/`.startsWith(`${point}/`);
  })?.[1];
  if (missing === undefined) return;
  throw new AppError(
    'CONFLICT',
    `The agent's data in ${dataDirectory} is unavailable, because ${missing} is not mounted. Run "mount ${missing}", or remove it from /etc/fstab.`,
  );
}

/**
 * Like `requireDataMount`, for a command that does not ask for a new identity. A service is
 * installed with its key. Other files prove nothing: an agent that loses its mount writes them anew.
 * @throws {AppError} CONFLICT
 */
export function requireServiceData(
  machine: Machine,
  { dataDirectory, createMissingKey }: Pick<AgentConfig, 'dataDirectory' | 'createMissingKey'>,
): void {
  if (isWindows || !isAbsent(dataDirectory, 'identity/agent.key')) return;
  requireDataMount(machine, dataDirectory);
  if (createMissingKey || installedService(machine)?.paths?.data !== resolve(dataDirectory)) return;
  throw new AppError(
    'CONFLICT',
    `${dataDirectory} does not contain the key of the installed agent. Mount its file system, or restore it. To make this host a new node instead, run "opsbro agent rekey". For a machine image, set "createMissingKey: true" in agent.yaml.`,
  );
}

/** What cannot be read is reported by whatever opens it. */
function isAbsent(directory: string, name: string): boolean {
  try {
    return statSync(join(directory, name), { throwIfNoEntry: false }) === undefined;
  } catch {
    return false;
  }
}

function readTable(machine: Machine, path: string): string[][] {
  try {
    return readFileSync(machine.path(path), 'utf8').split('\n').map(columnsOf);
  } catch {
    return [];
  }
}

/** Resolves the links in the part of the path that exists. */
function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    const parent = dirname(path);
    return parent === path ? path : join(realPath(parent), basename(path));
  }
}
