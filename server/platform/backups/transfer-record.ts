import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { sqlOf } from '@/server/db/session-sql';
import { archiveName, type Swap } from '@/server/db/transfer/directory-swap';
import type { TransferSession } from '@/server/db/transfer/transfer-session';
import type { AuditLink } from '../audit/audit-chain';
import { type AuditAuthor, auditFields } from '../audit/audit-change';
import { AUDIT_HEAD, createAuditHead } from '../audit/audit-head';
import { appendAuditRow } from '../audit/audit-store';

/** The audit entry for replacing a whole database. */
export interface TransferRecord {
  readonly by: AuditAuthor;
  readonly action: 'server.restore' | 'server.move';
  /** The source backup or database. */
  readonly after: Readonly<Record<string, string | number>>;
  readonly atMs: number;
}

/**
 * Records the transfer in the new database's audit log.
 * @returns the new end of the log; see `swapOfHead` and `replaceHead`
 */
export async function recordTransfer(
  session: TransferSession,
  { by, action, after, atMs }: TransferRecord,
): Promise<AuditLink> {
  const fields = auditFields({ by, action, target: 'server', after });
  return await appendAuditRow(sqlOf(session), fields, atMs);
}

/**
 * Stages the audit head for swapping with the database. The existing one belongs to another log and
 * is preserved.
 * @param folder the server's data directory
 */
export function swapOfHead(folder: string, link: AuditLink, wallMs: number): Swap {
  const fresh = `${AUDIT_HEAD}.restoring`;
  createAuditHead(folder, fresh).write(link);
  return { fresh, place: AUDIT_HEAD, kept: keptHead(folder, wallMs) };
}

/**
 * Replaces the audit head for an external database, or one that replaced nothing. A missing
 * directory is not created, since no server has run from it.
 */
export function replaceHead(folder: string, link: AuditLink, wallMs: number): void {
  if (!existsSync(folder)) return;
  const path = join(folder, AUDIT_HEAD);
  if (existsSync(path)) renameSync(path, join(folder, keptHead(folder, wallMs)));
  createAuditHead(folder).write(link);
}

function keptHead(folder: string, wallMs: number): string {
  return archiveName(join(folder, AUDIT_HEAD), 'before-transfer', wallMs);
}
