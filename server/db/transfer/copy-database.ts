import type { BackupHeader, Piece } from './backup-format';
import { type FillOptions, fillDatabase, type TransferResult } from './fill-database';
import { type ReadDatabaseOptions, readDatabase } from './read-database';
import type { TransferSession } from './transfer-session';

export interface MoveOptions extends FillOptions, ReadDatabaseOptions {}

/**
 * Copies a whole database into an empty one and compares every table. The source stays as it is.
 *
 * @throws {AppError} CONFLICT when the target has rows; INVALID when a table differs.
 */
export async function moveDatabase(
  source: TransferSession,
  target: TransferSession,
  options: MoveOptions,
): Promise<TransferResult> {
  const pieces = readDatabase(source, options);
  const first = await pieces.next();
  if (first.done || first.value.kind !== 'opsbro-backup') {
    throw new Error('the stream has no header');
  }
  return await fillDatabase(target, first.value satisfies BackupHeader, rest(pieces), options);
}

/** `for await` would close a generator that it does not own. */
async function* rest(pieces: AsyncGenerator<Piece>): AsyncGenerator<Piece> {
  yield* pieces;
}
