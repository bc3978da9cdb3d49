import { accessSync, constants, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hasErrno } from '@/common/node/atomic-file';
import type { Change } from './change';

/**
 * What systemd makes of this process: `confined` cannot do all that root may, nor can what it starts.
 * Whatever is no service of root is `none`.
 */
export type AgentService = 'none' | 'confined' | 'free';

/** The line of systemd's own hierarchy; its name is empty where there is only one. */
const IN_SERVICE = /^\d+:(?:name=systemd)?:.*\.service$/m;

export function findAgentService(): AgentService {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'none';
  if (!IN_SERVICE.test(readFileSync('/proc/self/cgroup', 'utf8'))) return 'none';
  const isConfined = /^NoNewPrivs:\s*1$/m.test(readFileSync('/proc/self/status', 'utf8'));
  return isConfined ? 'confined' : 'free';
}

const INSTALL = 'run "opsbro agent service-install" on the host again';

/**
 * Why a confined service cannot make a change that the machine's owner allows, as a sentence: it was
 * installed when the owner allowed less.
 * @param root where the file system of the machine begins
 */
export function confinementRefusal(change: Change, root: string): string | undefined {
  if (change.is === 'command') {
    return `the allowlist permits this, but the agent service was installed without permission to run remediation commands; ${INSTALL}`;
  }
  const isWithin = change.is === 'unpack' || change.is === 'tree';
  const folder = isWithin ? change.path : dirname(change.path);
  try {
    accessSync(join(root, folder), constants.W_OK);
    return undefined;
  } catch (error) {
    if (!hasErrno(error, 'EROFS', 'EACCES')) return undefined;
    return `the allowlist permits this, but the agent service was installed without write access to ${folder}; ${INSTALL}`;
  }
}
