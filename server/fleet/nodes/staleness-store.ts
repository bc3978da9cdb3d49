import type { Sql } from '@/server/db/database';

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

/**
 * Marks those that have not reported since `before`; each is given once, whoever asks. Of a node
 * that is not let in no report is expected, and one that was just let in has time to come back.
 */
export async function markStale(sql: Sql, before: Date, now: Date): Promise<readonly StaleNode[]> {
  const { rows } = await sql.query<{ id: string; lastReportAt: Date }>(
    `UPDATE "Node" SET "silentToldAt" = $2 WHERE id = ANY(ARRAY(
       SELECT id FROM "Node" WHERE "silentToldAt" IS NULL AND "lastReportAt" < $1
         AND admission = 'active' AND "admissionAt" < $1 ${UNLESS_BUSY}))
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
       WHERE "silentToldAt" IS NOT NULL AND "lastReportAt" >= $1 ${UNLESS_BUSY})
     UPDATE "Node" node SET "silentToldAt" = NULL FROM earlier WHERE earlier.id = node.id
     RETURNING node.id, earlier."silentToldAt" AS "toldAt"`,
    [before],
  );
  return rows.map(({ id, toldAt }) => ({ id, silentMs: now.getTime() - toldAt.getTime() }));
}
