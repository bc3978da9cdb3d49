import { accessSync, constants, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hasErrno } from '@/common/node/atomic-file';
import type { Change } from './change';

/**
 * This process's systemd sandbox. `confined`: it and its children lack full root access. `none`: it
 * is not a service running as root.
 */
export type AgentService = 'none' | 'confined' | 'free';

/** Matches systemd's cgroup hierarchy, whose name is empty in the unified hierarchy. */
const IN_SERVICE = /^\d+:(?:name=systemd)?:.*\.service$/m;

export function findAgentService(): AgentService {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'none';
  if (!IN_SERVICE.test(readFileSync('/proc/self/cgroup', 'utf8'))) return 'none';
  const isConfined = /^NoNewPrivs:\s*1$/m.test(readFileSync('/proc/self/status', 'utf8'));
  return isConfined ? 'confined' : 'free';
}

const INSTALL = 'run "opsbro agent service-install" on the host again';

/**
 * Why a confined service cannot make an allowlisted change: it was installed with a narrower
 * allowlist.
 * @param root the file system root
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
