import { readdir, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import type { Database } from '@/server/db/database';

const MIB = 1024 * 1024;
/** The embedded database rejects reports below 256 MiB, which a backup must never cause. */
const DATABASE_MARGIN_BYTES = 320 * MIB;
const OTHER_MARGIN_BYTES = 64 * MIB;

/**
 * A backup is at most as large as the data. The embedded database is first copied beside itself,
 * with its WAL.
 * @param directory the server's data directory
 * @throws {AppError} BUSY without enough space
 */
export async function assertBackupSpace(
  database: Pick<Database, 'kind' | 'health'>,
  directory: string,
  target: string,
): Promise<void> {
  const dataBytes = database.health().sizeBytes ?? 0;
  const elsewhere = ', or select another disk with OPSBRO_BACKUP_DIRECTORY';
  const isSameDisk = (await stat(directory)).dev === (await stat(target)).dev;
  const copyBytes = database.kind === 'pglite' ? dataBytes + (await walBytes(directory)) : 0;
  if (isSameDisk)
    return assertFree(target, copyBytes + dataBytes + DATABASE_MARGIN_BYTES, elsewhere);
  await assertFree(target, dataBytes + OTHER_MARGIN_BYTES, elsewhere);
  if (copyBytes > 0) await assertFree(directory, copyBytes + DATABASE_MARGIN_BYTES, '');
}

/** Segments have 16 MiB each. */
async function walBytes(directory: string): Promise<number> {
  const names = await readdir(join(directory, 'pg', 'pg_wal')).catch(() => []);
  return names.filter((name) => /^[0-9A-F]{24}$/.test(name)).length * 16 * MIB;
}

async function assertFree(folder: string, bytes: number, advice: string): Promise<void> {
  const { bavail, bsize } = await statfs(folder);
  if (bavail * bsize >= bytes) return;
  const [needed, free] = [Math.ceil(bytes / MIB), Math.floor((bavail * bsize) / MIB)];
  throw new AppError(
    'BUSY',
    `A backup may need ${needed} MiB in ${folder}, including a safety margin, and ${free} MiB are free; free some space${advice}.`,
  );
}
