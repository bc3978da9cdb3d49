import { AppError, messageOf } from '@/common/base/errors';
import { pgliteSession } from '../transfer/pglite-session';
import type { TransferSession } from '../transfer/transfer-session';

/**
 * Opens a copy of an older database with the matching PGlite, a separate optional package.
 * @param directory a copy, because that PGlite writes without fsync
 * @throws {AppError} UNREACHABLE with the install command or PostgreSQL's message
 */
export async function openOlderSession(directory: string, major: string): Promise<TransferSession> {
  const { PGlite } = await load();
  try {
    return pgliteSession(await PGlite.create(directory), directory);
  } catch (cause) {
    throw new AppError(
      'UNREACHABLE',
      `PostgreSQL ${major} failed to open the database copy in ${directory}: ${messageOf(cause)}.`,
      { cause },
    );
  }
}

/** @throws {AppError} CONFLICT if no package supports the major */
export function assertMajor(major: string): void {
  if (major !== '17') throw new AppError('CONFLICT', unknownMajor(major));
}

async function load() {
  try {
    return await import('pglite-17');
  } catch (cause) {
    throw new AppError(
      'UNREACHABLE',
      'The database was created by PostgreSQL 17, and the package that reads it is not installed. Install it with "npm install --no-save pglite-17@npm:@electric-sql/pglite@0.4.6" in the OpsBro folder, then start again; nothing was changed.',
      { cause },
    );
  }
}

function unknownMajor(major: string): string {
  return `The database was created by PostgreSQL ${major}, which this version of OpsBro cannot upgrade; back it up with the version that created it, then restore that backup.`;
}
