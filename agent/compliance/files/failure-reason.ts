import { getSystemErrorMap } from 'node:util';
import { messageOf } from '@/common/base/errors';

/**
 * Why a file operation failed, such as `permission denied`. Node's own message names the
 * `/proc/self/fd` path of a directory handle, which means nothing to a user.
 */
export function failureReason(cause: unknown): string {
  const errno = cause instanceof Error && 'errno' in cause ? cause.errno : undefined;
  const known = typeof errno === 'number' ? getSystemErrorMap().get(errno) : undefined;
  return known?.[1] ?? messageOf(cause);
}
