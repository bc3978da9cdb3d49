import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { AppError } from '@/common/base/errors';

/** PGlite's PostgreSQL major version. It cannot open a directory of another version. */
export const POSTGRESQL_MAJOR = '19';

/** Returns the canonical path, resolving symlinks and creating parent directories. */
export function resolveDataDirectory(directory: string): string {
  const path = resolve(directory);
  if (existsSync(path)) return realpathSync(path);
  mkdirSync(dirname(path), { recursive: true });
  return join(realpathSync(dirname(path)), basename(path));
}

/** The PostgreSQL major version of a data directory; `undefined` if it has no database. */
export function dataDirectoryMajor(directory: string): string | undefined {
  const path = join(directory, 'PG_VERSION');
  return existsSync(path) ? readFileSync(path, 'utf8').trim() : undefined;
}

/**
 * Inspects a data directory without modifying it.
 * @returns `missing` if the database must still be created
 * @throws {AppError} CONFLICT for unrelated content or a database of another version
 */
export function inspectDataDirectory(directory: string): 'missing' | 'present' {
  if (!existsSync(directory)) return 'missing';
  const names = readdirSync(directory);
  if (names.length === 0) return 'missing';
  if (!names.includes('PG_VERSION')) throw new AppError('CONFLICT', foreign(directory));
  const major = dataDirectoryMajor(directory) ?? '';
  if (major !== POSTGRESQL_MAJOR) throw new AppError('CONFLICT', otherMajor(directory, major));
  return 'present';
}

/**
 * Removes a stale PID file; requires the directory lock. The PID is always -42, so it is
 * meaningless, and a file left empty by a power loss prevents PostgreSQL from starting.
 */
export function removeStalePidFile(directory: string): void {
  rmSync(join(directory, PID_FILE), { force: true });
}

/** Whether the last shutdown was unclean, so that PostgreSQL will replay its WAL. */
export function needsRecovery(directory: string): boolean {
  return existsSync(join(directory, PID_FILE));
}

const PID_FILE = 'postmaster.pid';

function foreign(directory: string): string {
  return `${directory} is not empty and contains no database; choose another data directory with --data, or empty this one`;
}

function otherMajor(directory: string, major: string): string {
  return `the database in ${directory} was created by PostgreSQL ${major}, this version of OpsBro needs ${POSTGRESQL_MAJOR}; start the version that created it, or choose another data directory with --data (nothing was changed)`;
}
