import { constants } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import type { Permissions } from '../planning/change';

const { O_WRONLY, O_CREAT, O_EXCL, O_NOFOLLOW } = constants;

/** Open flags for a temporary file. Exclusive creation ensures that no one else placed it there. */
export const TEMP_FILE = O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW;

const SET_USER_ID = 0o4000;
const SET_GROUP_ID = 0o2000;

/**
 * Changing the owner clears setuid and setgid unless the rule sets a mode, or the old owner could
 * choose what root runs. An unchanged owner is not set again, which would drop file capabilities.
 */
export async function setPermissions(file: FileHandle, rights: Permissions): Promise<void> {
  const before = await file.stat();
  const { uid = before.uid, gid = before.gid } = rights;
  const lost = (uid === before.uid ? 0 : SET_USER_ID) | (gid === before.gid ? 0 : SET_GROUP_ID);
  if (uid !== before.uid || gid !== before.gid) await file.chown(uid, gid);
  const kept = before.isDirectory() ? before.mode : before.mode & ~lost;
  await file.chmod(rights.mode ?? kept & 0o7777);
}
