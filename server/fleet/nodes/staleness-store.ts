import type { Sql } from '@/server/db/database';
import { statusSql } from './status-sql';

/** A node whose report is being written is seen next time: to wait for it while holding others is a deadlock. */
export const UNLESS_BUSY = 'FOR NO KEY UPDATE SKIP LOCKED';

export interface StaleNode {
  readonly id: string;
  readonly lastReportMs: number;
}

export interface ReturnedNode {
  readonly id: string;
  /** Between the report before the silence was told and now. */
  readonly silentMs: number;
}

const NEWLY_STALE = `"silentToldAt" IS NULL AND "lastReportAt" < $1
  AND admission = 'active' AND "admissionAt" < $1`;
const RETURNED = '"silentToldAt" IS NOT NULL AND "lastReportAt" >= $1';

/** Whether any node has to be marked, unmarked or have a new status recorded. */
export async function hasStatusChanges(sql: Sql, before: Date): Promise<boolean> {
  const { rows } = await sql.query(
    `SELECT id FROM "Node" WHERE (${NEWLY_STALE}) OR (${RETURNED})
       OR "recordedState" <> ${statusSql({ staleBefore: '$1' })} LIMIT 1`,
    [before],
  );
  return rows.length > 0;
}

/**
 * Marks those that have not reported since `before`; each is given once, whoever asks. Of a node
 * that is not let in no report is expected, and one that was just let in has time to come back.
 */
export async function markStale(sql: Sql, before: Date, now: Date): Promise<readonly StaleNode[]> {
  const { rows } = await sql.query<{ id: string; lastReportAt: Date }>(
    `UPDATE "Node" SET "silentToldAt" = $2 WHERE id = ANY(ARRAY(
       SELECT id FROM "Node" WHERE ${NEWLY_STALE} ${UNLESS_BUSY}))
     RETURNING id, "lastReportAt"`,
    [before, now],
  );
  return rows.map(({ id, lastReportAt }) => ({ id, lastReportMs: lastReportAt.getTime() }));
}

/** Takes the mark off those that have reported since it was set. */
export async function markReturned(
  sql: Sql,
  before: Date,
  now: Date,
): Promise<readonly ReturnedNode[]> {
  const { rows } = await sql.query<{ id: string; toldAt: Date }>(
    `WITH earlier AS MATERIALIZED (
       SELECT id, "silentToldAt" FROM "Node"
       WHERE ${RETURNED} ${UNLESS_BUSY})
     UPDATE "Node" node SET "silentToldAt" = NULL FROM earlier WHERE earlier.id = node.id
     RETURNING node.id, earlier."silentToldAt" AS "toldAt"`,
    [before],
  );
  return rows.map(({ id, toldAt }) => ({ id, silentMs: now.getTime() - toldAt.getTime() }));
}
