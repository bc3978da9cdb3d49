import { cpSync, rmSync } from 'node:fs';
import { AppError, messageOf } from '@/common/base/errors';
import { removeStalePidFile } from '../data-directory';
import { pgliteSession } from '../transfer/pglite-session';
import type { TransferSession } from '../transfer/transfer-session';
import { assertNotTruncated } from '../truncation-check';

/** The major version that the package `pglite-18` reads. Releases up to 0.4.0 wrote it. */
export const PREVIOUS_MAJOR = '18';

/**
 * Opens a database of the previous major version without modifying it. The matching PGlite replays
 * the write-ahead log without fsync, so it reads a copy.
 * @param copy where to put the copy, which closing the session removes
 * @throws {AppError} UNREACHABLE with PostgreSQL's message
 */
export async function openOlderSession(directory: string, copy: string): Promise<TransferSession> {
  const removeCopy = (): void => rmSync(copy, { recursive: true, force: true });
  try {
    const session = await openCopy(directory, copy);
    return { ...session, close: () => session.close().finally(removeCopy) };
  } catch (cause) {
    removeCopy();
    throw new AppError(
      'UNREACHABLE',
      `Cannot read a copy of the PostgreSQL ${PREVIOUS_MAJOR} database in ${directory}: ${messageOf(cause)}. The database was not changed.`,
      { cause },
    );
  }
}

async function openCopy(directory: string, copy: string): Promise<TransferSession> {
  const { PGlite } = await import('pglite-18');
  cpSync(directory, copy, { recursive: true });
  removeStalePidFile(copy);
  const pglite = await PGlite.create(copy);
  await assertNotTruncated(pglite).catch(async (error: unknown) => {
    await pglite.close();
    throw error;
  });
  return pgliteSession(pglite, directory);
}

/** @throws {AppError} CONFLICT if no package supports the major */
export function assertMajor(major: string): void {
  if (major === PREVIOUS_MAJOR) return;
  throw new AppError(
    'CONFLICT',
    `The database was created by PostgreSQL ${major}, which this version of OpsBro cannot upgrade; back it up with the version that created it, then restore that backup.`,
  );
}
