import { existsSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { AppError } from '@/common/base/errors';

/** Root-owned files in another user's directory would prevent that user's server from starting. */
export function assertOwner(directory: string): void {
  const { uid } = userInfo();
  if (!existsSync(directory)) return;
  const owner = statSync(directory).uid;
  if (uid === -1 || owner === uid) return;
  throw new AppError(
    'FORBIDDEN',
    `${directory} is owned by UID ${owner}; run this as root or as that user: sudo -u '#${owner}' opsbro server …`,
  );
}
