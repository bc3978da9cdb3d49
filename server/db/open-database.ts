import type { Database } from './database';
import { openPgliteDatabase, type PgliteDatabaseOptions } from './pglite-database';

export interface OpenDatabaseOptions extends PgliteDatabaseOptions {
  /** A PostgreSQL URL to use instead of the embedded database. Contains a password. */
  readonly url?: string | undefined;
}

/**
 * Opens the database at `url`, or the embedded one in `directory`, creating and migrating it as
 * needed.
 * @throws {AppError} CONFLICT if the directory is locked or comes from another PostgreSQL major or
 *   a newer OpsBro; UNREACHABLE if PostgreSQL does not start or respond; INVALID if it is
 *   unsuitable or a migration fails
 */
export async function openDatabase({ url, ...options }: OpenDatabaseOptions): Promise<Database> {
  if (url === undefined) return await openPgliteDatabase(options);
  // Loaded on demand, because most servers use the embedded database.
  const { openPostgresDatabase } = await import('./postgres-database');
  return await openPostgresDatabase({ ...options, url });
}
