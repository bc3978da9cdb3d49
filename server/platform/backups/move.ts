import { existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { syncDirectory } from '@/server/db/durable-node-fs';
import { type MoveOptions, moveDatabase } from '@/server/db/transfer/copy-database';
import type { TransferResult } from '@/server/db/transfer/fill-database';
import { fillFreshDatabase } from '@/server/db/transfer/fresh-database';
import { rowsOf, type TransferSession } from '@/server/db/transfer/transfer-session';
import type { AuditLink } from '../audit/audit-chain';
import type { AuditAuthor } from '../audit/audit-change';
import { recordTransfer, replaceHead } from './transfer-record';

export interface RecordedMoveOptions extends MoveOptions {
  /** The author for the moved database's audit log. */
  readonly by: AuditAuthor;
  readonly clock: Clock;
  /** The server's data directory. */
  readonly folder: string;
}

/** Moves the database to PostgreSQL and records the move in its audit log. */
export async function moveToPostgres(
  source: TransferSession,
  target: TransferSession,
  options: RecordedMoveOptions,
): Promise<TransferResult> {
  const filled = await moveDatabase(source, target, options);
  const link = await record(source, target, options);
  replaceHead(options.folder, link, options.clock.wallMs());
  return filled;
}

function record(
  source: TransferSession,
  target: TransferSession,
  { by, clock }: RecordedMoveOptions,
): Promise<AuditLink> {
  const after = { from: source.name, to: target.kind };
  return recordTransfer(target, { by, action: 'server.move', after, atMs: clock.wallMs() });
}

/**
 * Moves the database atomically into a directory that has none.
 * @param directory resolved, and locked by the caller
 */
export async function moveToDirectory(
  source: TransferSession,
  directory: string,
  options: RecordedMoveOptions & { readonly template?: string },
): Promise<TransferResult> {
  assertNoDatabase(directory);
  const draft = `${directory}.moving`;
  const { filled, link } = await fillFreshDatabase(draft, options.template, async (target) => ({
    filled: await moveDatabase(source, target, options),
    link: await record(source, target, options),
  }));
  rmSync(directory, { recursive: true, force: true });
  renameSync(draft, directory);
  syncDirectory(dirname(directory));
  replaceHead(options.folder, link, options.clock.wallMs());
  return filled;
}

/** @throws {AppError} CONFLICT if `directory` exists and is not empty */
function assertNoDatabase(directory: string): void {
  if (!existsSync(directory) || readdirSync(directory).length === 0) return;
  throw new AppError(
    'CONFLICT',
    `${directory} already contains a database; move it aside, or specify another data directory with --data.`,
  );
}

/** @throws {AppError} CONFLICT while servers are using the source database */
export async function assertNoServers(session: TransferSession): Promise<void> {
  const [row] = await rowsOf(session, SERVERS);
  if (row?.[0] === '0') return;
  throw new AppError(
    'CONFLICT',
    `OpsBro servers are using ${session.name} (${row?.[0]} connections); stop them first, or their new writes will not be migrated.`,
  );
}

/** A server with an empty pool still has its notification connection, `opsbro server …`. */
const SERVERS = `SELECT count(*) FROM pg_stat_activity
  WHERE datname = current_database() AND pid <> pg_backend_pid()
    AND (application_name = 'opsbro' OR starts_with(application_name, 'opsbro '))`;
