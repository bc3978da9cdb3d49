import { messageOf } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';

/** Why a program could not be started, without a final full stop. */
export function spawnFailure(program: string, error: unknown): string {
  if (hasErrno(error, 'ENOENT')) return `Cannot run ${program}: command not found`;
  if (hasErrno(error, 'EACCES')) return `Cannot run ${program}: permission denied`;
  return `Cannot run ${program}: ${messageOf(error)}`;
}
