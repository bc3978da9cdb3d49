// Samples on their way to VictoriaMetrics. Ages come from the database's clock, which servers share.
import type { Sql } from '@/server/db/database';
import type { Part } from './series-names';

const BATCH_BYTES = 200_000;
const BATCH_ROWS_MAX = 500;
const JOURNAL_ROWS_AT_ONCE = 100;

export interface QueueRow {
  readonly id: bigint;
  readonly part: Part;
  /** In the format of a journal row. */
  readonly data: Uint8Array;
  readonly now: Date;
}

/** A sample that is written after a batch. Reading it back confirms the batch. */
export interface Receipt {
  readonly server: string;
  readonly receiptAt: Date;
}

export interface SentBatch extends Receipt {
  readonly sentAt: Date;
  readonly ageMs: number;
}

export interface QueueSize {
  readonly rows: number;
  readonly sizeBytes: number;
  readonly unsentBytes: number;
}

export function receiptName(server: string): string {
  return `receipt_${server}`;
}

export async function enqueue(
  sql: Sql,
  server: string,
  part: Part,
  data: Uint8Array,
): Promise<void> {
  await sql.query('INSERT INTO "SampleQueue" (server, part, data) VALUES ($1, $2, $3)', [
    server,
    part,
    data,
  ]);
}

/**
 * Queues the next rows of the embedded store's journal, as if they were `ageMs` old.
 * @returns the ID of the last one; null if there are none
 */
export async function enqueueJournal(
  sql: Sql,
  server: string,
  afterId: number,
  ageMs: number,
): Promise<number | null> {
  const { rows } = await sql.query<{ last: number | null }>(
    `WITH next AS (SELECT id, data FROM "SampleJournal" WHERE id > $1 ORDER BY id LIMIT $2),
       queued AS (INSERT INTO "SampleQueue" (server, part, "queuedAt", data)
         SELECT $3, 'raw', now() - $4::int * interval '1 ms', data FROM next)
     SELECT max(id)::float8 AS last FROM next`,
    [afterId, JOURNAL_ROWS_AT_ONCE, server, ageMs],
  );
  return rows[0]?.last ?? null;
}

/**
 * A server's oldest unsent rows. They need no lock, because sending a row twice is harmless.
 * @param adopts includes the rows of servers that have stopped sending
 */
export async function findUnsent(
  sql: Sql,
  server: string,
  adopts: boolean,
): Promise<readonly QueueRow[]> {
  const { rows } = await sql.query<QueueRow>(
    `SELECT id, part, data, now()::timestamptz(3) AS now FROM (
       SELECT *, sum(octet_length(data)) OVER (ORDER BY id) - octet_length(data) AS before FROM (
         SELECT id, part, data FROM "SampleQueue"
         WHERE "sentAt" IS NULL AND (server = $1 OR $2 AND "queuedAt" < now() - interval '5 s'
           AND server NOT IN (SELECT server FROM "SampleQueue" WHERE "sentAt" > now() - interval '5 s'))
         ORDER BY id LIMIT $3) oldest) sized
     WHERE before < $4 ORDER BY id`,
    [server, adopts, BATCH_ROWS_MAX, BATCH_BYTES],
  );
  return rows;
}

/** Whether more rows are probably waiting. */
export function isFullBatch(rows: readonly QueueRow[]): boolean {
  return (
    rows.length === BATCH_ROWS_MAX ||
    rows.reduce((sum, { data }) => sum + data.length, 0) >= BATCH_BYTES
  );
}

export async function markSent(sql: Sql, ids: readonly bigint[], receipt: Receipt): Promise<void> {
  await sql.query(
    `UPDATE "SampleQueue" SET server = $2, "receiptAt" = $3, "sentAt" = now() WHERE id = ANY($1::int8[])`,
    [ids.map(Number), receipt.server, receipt.receiptAt],
  );
}

export async function markAllUnsent(sql: Sql): Promise<void> {
  await sql.query('UPDATE "SampleQueue" SET "sentAt" = NULL WHERE "sentAt" IS NOT NULL');
}

/** Oldest first. */
export async function findSentBatches(sql: Sql, ageMsMin: number): Promise<readonly SentBatch[]> {
  const { rows } = await sql.query<SentBatch>(
    `SELECT DISTINCT server, "receiptAt", "sentAt",
       (extract(epoch FROM now() - "sentAt") * 1000)::float8 AS "ageMs"
     FROM "SampleQueue" WHERE "sentAt" <= now() - $1::int * interval '1 ms' ORDER BY "sentAt"`,
    [ageMsMin],
  );
  return rows;
}

export async function deleteSentUntil(sql: Sql, sentAt: Date): Promise<void> {
  await sql.query('DELETE FROM "SampleQueue" WHERE "sentAt" <= $1', [sentAt]);
}

/** Whether a row older than `queuedMs` is unsent, or was sent within the last `sentMs`. */
export async function hasBacklog(sql: Sql, queuedMs: number, sentMs: number): Promise<boolean> {
  const { rows } = await sql.query(
    `SELECT FROM "SampleQueue" WHERE "queuedAt" <= now() - $1::int * interval '1 ms'
       AND ("sentAt" IS NULL OR "sentAt" > now() - $2::int * interval '1 ms') LIMIT 1`,
    [queuedMs, sentMs],
  );
  return rows.length > 0;
}

export async function measureQueue(sql: Sql): Promise<QueueSize> {
  const { rows } = await sql.query<QueueSize>(
    `SELECT count(*)::int AS rows, coalesce(sum(octet_length(data)), 0)::float8 AS "sizeBytes",
       coalesce(sum(octet_length(data)) FILTER (WHERE "sentAt" IS NULL), 0)::float8 AS "unsentBytes"
     FROM "SampleQueue"`,
  );
  return rows[0] as QueueSize;
}

/** Deletes the oldest rows beyond the limit. @returns when the unsent ones were queued */
export async function trimQueue(
  sql: Sql,
  sizeBytesMax: number,
): Promise<{ fromMs: number; toMs: number } | undefined> {
  const { rows } = await sql.query<{ first: Date; last: Date }>(
    `WITH dropped AS (
       DELETE FROM "SampleQueue" WHERE id <= (
         SELECT max(id) FROM (
           SELECT id, sum(octet_length(data)) OVER (ORDER BY id DESC) AS size FROM "SampleQueue") sized
         WHERE size > $1::float8)
       RETURNING "queuedAt", "sentAt")
     SELECT min("queuedAt") AS first, max("queuedAt") AS last FROM dropped
     WHERE "sentAt" IS NULL HAVING count(*) > 0`,
    [sizeBytesMax],
  );
  return rows[0] && { fromMs: rows[0].first.getTime(), toMs: rows[0].last.getTime() };
}
