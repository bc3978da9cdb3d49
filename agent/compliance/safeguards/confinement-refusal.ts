import { accessSync, constants } from 'node:fs';
import { dirname, join } from 'node:path';
import { hasErrno } from '@/common/node/atomic-file';
import type { Change } from '../planning/change';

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
