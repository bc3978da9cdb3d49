import { AppError } from '@/common/base/errors';
import { migrate, readMigrations } from '../migrate';
import type { BackupHeader, Piece, TableDigest } from './backup-format';
import { levelOf } from './backup-schema-version';
import { assertEmpty, loadDatabase } from './load-database';
import { digestDatabase } from './read-database';
import type { TransferSession } from './transfer-session';

export interface FillOptions {
  readonly migrationsDirectory: string;
  readonly onStep: (step: string) => void;
}

/** The result of a verified transfer. */
export interface TransferResult {
  readonly tables: ReadonlyMap<string, TableDigest>;
  readonly rows: number;
}

/**
 * Fills an empty database from a stream: migrates to the source's schema, loads the rows, verifies
 * them by reading them back, and then applies the remaining migrations.
 * @throws {AppError} CONFLICT if it is not empty or the stream is from a newer OpsBro; INVALID if
 *   verification fails
 */
export async function fillDatabase(
  session: TransferSession,
  header: BackupHeader,
  pieces: AsyncIterable<Piece>,
  { migrationsDirectory, onStep }: FillOptions,
): Promise<TransferResult> {
  const level = levelOf(header, readMigrations(migrationsDirectory));
  await assertEmpty(session);
  const onMigration = (name: string) => onStep(`applying migration ${name}`);
  await migrate(session, migrationsDirectory, onMigration, level);
  const loaded = await loadDatabase(session, pieces, {
    onRows: (table, rows) => onStep(`writing ${table}: ${rows} rows`),
  });
  const found = await digestDatabase(session, (table) => onStep(`comparing ${table}`));
  assertSame(loaded, found, session.name);
  await migrate(session, migrationsDirectory, onMigration);
  return { tables: loaded, rows: [...loaded.values()].reduce((sum, { rows }) => sum + rows, 0) };
}

/** @throws {AppError} INVALID naming the first table that differs. */
function assertSame(
  digests: ReadonlyMap<string, TableDigest>,
  found: ReadonlyMap<string, TableDigest>,
  name: string,
): void {
  for (const table of new Set([...digests.keys(), ...found.keys()])) {
    const [expected, got] = [digests.get(table), found.get(table)];
    if (expected !== undefined && got?.sha256 === expected.sha256) continue;
    // A table that the source did not have yet is empty here.
    if (expected === undefined && got?.rows === 0) continue;
    throw new AppError(
      'INVALID',
      `The table ${table} in ${name} has ${got?.rows ?? 'no'} rows that differ from the ${expected?.rows ?? 0} of the source; the copy was not activated.`,
    );
  }
}
