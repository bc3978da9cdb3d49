import { existsSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Clock } from '@/common/base/clock';
import { assertOwner } from '@/server/db/assert-owner';
import { readMigrations } from '@/server/db/migrate';
import { type BackupHeader, madeAtText } from '@/server/db/transfer/backup-format';
import { levelOf } from '@/server/db/transfer/backup-schema-version';
import { type BackupContent, checkBackup } from '@/server/db/transfer/check-backup';
import { archiveName, type Swap, swapFolders } from '@/server/db/transfer/directory-swap';
import {
  type FillOptions,
  fillDatabase,
  type TransferResult,
} from '@/server/db/transfer/fill-database';
import { fillFreshDatabase } from '@/server/db/transfer/fresh-database';
import { readBackup } from '@/server/db/transfer/read-backup';
import { type StageOptions, stageFolder } from '@/server/db/transfer/server-files';
import type { TransferSession } from '@/server/db/transfer/transfer-session';
import type { AuditLink } from '../audit/audit-chain';
import type { AuditAuthor } from '../audit/audit-change';
import { recordTransfer, swapOfHead } from './transfer-record';

export interface RestoreOptions extends FillOptions {
  readonly file: string;
  readonly clock: Clock;
  /** The author for the restored database's audit log. */
  readonly by: AuditAuthor;
}

export interface RestoreDirectoryOptions extends RestoreOptions {
  /** The resolved database directory, locked by the caller. */
  readonly directory: string;
  /** An empty database template, if the installation has none. */
  readonly template?: string;
}

export interface Restored extends TransferResult {
  readonly header: BackupHeader;
  /** The new names of the replaced directories. */
  readonly kept: readonly string[];
  readonly keys: readonly string[];
  readonly dashboards: readonly string[];
}

/**
 * Restores a backup to the embedded database. The whole backup is read first. The new database is
 * complete, verified and synced before the old one is renamed and kept.
 * @throws {AppError} INVALID for a corrupt backup; CONFLICT for one from a newer OpsBro
 */
export async function restoreDirectory(options: RestoreDirectoryOptions): Promise<Restored> {
  const { directory, file, clock } = options;
  const content = await check(options);
  const draft = `${directory}.restoring`;
  const filled = await fillFreshDatabase(draft, options.template, (session) =>
    fill(session, content, options),
  );
  const place = basename(directory);
  const wallMs = clock.wallMs();
  const folder = dirname(directory);
  const staging = { file, content, directory: folder, wallMs };
  const kept = archiveName(directory, 'before-restore', wallMs);
  return await activate(directory, [{ fresh: basename(draft), place, kept }], filled, staging);
}

/**
 * Restores a backup to an empty PostgreSQL database, and its files to the data directory.
 * @param folder the server's data directory
 */
export async function restorePostgres(
  session: TransferSession,
  folder: string,
  options: RestoreOptions,
): Promise<Restored> {
  const content = await check(options);
  assertOwner(folder);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const filled = await fill(session, content, options);
  const wallMs = options.clock.wallMs();
  const staging = { file: options.file, content, directory: folder, wallMs };
  return await activate(join(folder, 'pg'), [], filled, staging);
}

/** Swaps the backup's files into place, together with a new embedded database if there is one. */
async function activate(
  databaseDirectory: string,
  databaseSwaps: readonly Swap[],
  filled: AuditedTransfer,
  staging: StageOptions,
): Promise<Restored> {
  const { content, directory, wallMs } = staging;
  const swaps = [
    ...databaseSwaps,
    ...(await stageFolder('keys', staging)),
    ...(await stageFolder('dashboards', staging)),
  ];
  swapFolders(databaseDirectory, [...swaps, swapOfHead(directory, filled.log, wallMs)]);
  const { header, files: keys } = content;
  const dashboards = [...new Set([...content.dashboards, ...content.storedDashboards])];
  return { ...filled, header, keys, dashboards, kept: keptNames(directory, swaps) };
}

/** A swap keeps nothing if its destination did not exist. */
function keptNames(folder: string, swaps: readonly Swap[]): string[] {
  return swaps.map(({ kept }) => kept).filter((name) => existsSync(join(folder, name)));
}

async function check({
  file,
  migrationsDirectory,
  onStep,
}: RestoreOptions): Promise<BackupContent> {
  const content = await checkBackup(file, (table, rows) =>
    onStep(`checking the backup: ${table}, ${rows} rows so far`),
  );
  levelOf(content.header, readMigrations(migrationsDirectory));
  return content;
}

async function fill(
  session: TransferSession,
  { header }: BackupContent,
  options: RestoreOptions,
): Promise<AuditedTransfer> {
  const filled = await fillDatabase(session, header, readBackup(options.file), options);
  const atMs = options.clock.wallMs();
  for (const text of FORGET) await session.query(text, []);
  await session.query(ADD_TIMELINE_ENTRY, [
    new Date(atMs).toISOString(),
    `the database was restored from the backup of ${madeAtText(header)}`,
  ]);
  const revoked = await session.query(REVOKE_TOKENS, []);
  const after = {
    backup: basename(options.file),
    madeAt: madeAtText(header),
    rows: filled.rows,
    apiTokensRevoked: revoked.rows.length,
  };
  const log = await recordTransfer(session, {
    by: options.by,
    atMs,
    after,
    action: 'server.restore',
  });
  return { ...filled, log };
}

interface AuditedTransfer extends TransferResult {
  /** The new end of the audit log. */
  readonly log: AuditLink;
}

/**
 * Credentials that may have been revoked or used since the backup must not become valid again.
 * Users and nodes are kept so that they can reconnect, and the operator is asked to review them.
 */
const FORGET = [
  `DELETE FROM "Session"`,
  `DELETE FROM "Verification"`,
  `UPDATE "EnrolmentToken" SET "revokedAt" = now() WHERE "revokedAt" IS NULL`,
];

const REVOKE_TOKENS = `UPDATE "ApiToken" SET "revokedAt" = now()
  WHERE "revokedAt" IS NULL RETURNING id`;

const ADD_TIMELINE_ENTRY = `INSERT INTO "TimelineEntry" (at, kind, actor, text)
  VALUES ($1::timestamptz, 'server-restored', 'server', $2)`;
