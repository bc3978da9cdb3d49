import type { Sql } from '@/server/db/database';
import { HAS_AGENT, recordedStatusSql } from './status-sql';

/** Defers locked nodes to the next round. Waiting while holding other row locks could deadlock. */
export const UNLESS_BUSY = 'FOR NO KEY UPDATE SKIP LOCKED';

export interface StaleNode {
  readonly id: string;
  readonly lastReportMs: number;
}

export interface ReturnedNode {
  readonly id: string;
  /** Time since the last report before the node was marked stale. */
  readonly silentMs: number;
}

const NEWLY_STALE = `"silentToldAt" IS NULL AND "lastReportAt" < $1
  AND admission = 'active' AND "admissionAt" < $1 AND ${HAS_AGENT}`;
const RETURNED = '"silentToldAt" IS NOT NULL AND "lastReportAt" >= $1';
/** Written while the server's clock was ahead, by more than servers may differ. */
const FUTURE_DATED = `greatest("lastReportAt", "admissionAt") > $1::timestamptz + interval '10 minutes'`;

/** Whether any node has to be marked, unmarked or have a new status recorded. */
export async function hasStatusChanges(sql: Sql, before: Date): Promise<boolean> {
  const { rows } = await sql.query(
    `SELECT id FROM "Node" WHERE (${NEWLY_STALE}) OR (${RETURNED}) OR ${FUTURE_DATED}
       OR "recordedState" <> ${recordedStatusSql({ staleBefore: '$1' })} LIMIT 1`,
    [before],
  );
  return rows.length > 0;
}

/**
 * Marks nodes without a report since `before`, returning each to only one caller. Skips nodes that
 * are not admitted, and gives newly admitted ones a grace period.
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

/** Clears the mark on nodes that have reported since it was set. */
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

/** A node with a report from the future would never become stale. Stale nodes remain so. */
export async function resetFutureDates(sql: Sql, before: Date, now: Date): Promise<void> {
  await sql.query(
    `UPDATE "Node" SET "admissionAt" = least("admissionAt", $2),
       "silentToldAt" = CASE WHEN "silentToldAt" > $2 THEN $2 ELSE "silentToldAt" END,
       "lastReportAt" = CASE WHEN "lastReportAt" IS NULL OR "lastReportAt" <= $2 THEN "lastReportAt"
         WHEN "silentToldAt" IS NULL THEN $2 ELSE $1::timestamptz - interval '1 second' END
     WHERE id = ANY(ARRAY(SELECT id FROM "Node" WHERE ${FUTURE_DATED} ${UNLESS_BUSY}))`,
    [before, now],
  );
}
