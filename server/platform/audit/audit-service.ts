import type { AuditPage, AuditQuery, AuditVerdict } from '@/common/admin/audit';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Database, Sql } from '@/server/db/database';
import { type AuditChange, auditFields } from './audit-change';
import { createAuditHead } from './audit-head';
import { appendAuditRow, createAuditStore } from './audit-store';
import { HeadWriter } from './head-writer';
import { verifyChain } from './verify-chain';

export interface AuditServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  /** The server's data directory. */
  readonly directory: string;
}

export interface AuditService {
  /** Writes in the caller's transaction, atomically with the change. */
  record(sql: Sql, change: AuditChange): Promise<void>;
  /** Uses a separate transaction, for changes that a library has already committed. */
  recordAlone(change: AuditChange): Promise<void>;
  list(query: AuditQuery): Promise<AuditPage>;
  verify(): Promise<AuditVerdict>;
  /** Saves the audit head. */
  close(): Promise<void>;
}

/**
 * Records every change in a hash chain whose head is stored outside the database. Resumes from this
 * server's previous run.
 */
export async function openAuditService(deps: AuditServiceDeps): Promise<AuditService> {
  const { database, clock, log, directory } = deps;
  const store = createAuditStore(database);
  const file = createAuditHead(directory);
  const head = new HeadWriter({ store, file, clock, log });
  await head.open();

  async function record(sql: Sql, change: AuditChange): Promise<void> {
    await appendAuditRow(sql, auditFields(change), clock.wallMs());
    head.changed();
  }

  return {
    record,
    recordAlone: (change) => database.transaction((sql) => record(sql, change)),
    list: (query) => store.list(query),
    async verify() {
      const verdict = await verifyChain(store, file.read());
      if (!verdict.ok) log.error('audit log verification failed', { ...verdict.fault });
      return verdict;
    },
    close: () => head.close(),
  };
}
