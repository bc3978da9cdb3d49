import { MINUTE_MS } from '@/common/base/duration';
import type { FactValue } from '@/common/base/fact';
import type { PastProcesses } from '@/common/fleet/inventory';
import type { Sql } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';

/** Samples are kept by the minute for two hours, then by the quarter of an hour for two days. */
const DETAIL_MS = 120 * MINUTE_MS;
const COARSE_STEP_MS = 15 * MINUTE_MS;
const RETENTION_MS = 2 * 86_400_000;

/** Samples the top processes of the nodes that reported them within the last minute. */
export async function sampleProcesses(sql: Sql, nowMs: number): Promise<void> {
  await sql.query(
    `INSERT INTO "NodeProcesses" ("nodeId", at, facts)
     SELECT "nodeId", "factsAt", facts::text FROM "NodeCollector"
     WHERE collector = 'processes' AND facts IS NOT NULL AND "factsAt" > $1 AND "factsAt" <= $2
     ON CONFLICT DO NOTHING`,
    [new Date(nowMs - MINUTE_MS), new Date(nowMs + MINUTE_MS)],
  );
}

export async function expireProcesses(sql: Sql, nowMs: number): Promise<void> {
  await sql.query(
    `DELETE FROM "NodeProcesses"
     WHERE at < $1 AND NOT ${isRetained('at', RETENTION_MS)} OR ctid IN (
       SELECT ctid FROM (
         SELECT ctid, row_number() OVER (
           PARTITION BY "nodeId", floor(extract(epoch FROM at) * 1000 / ${COARSE_STEP_MS}) ORDER BY at) AS place
         FROM "NodeProcesses" WHERE at < $2 AND NOT ${isRetained('at', DETAIL_MS)}) ranked
       WHERE place > 1)`,
    [new Date(nowMs - RETENTION_MS), new Date(nowMs - DETAIL_MS)],
  );
}

/** The last sample at or before a time, unless it is more than half an hour older. */
export async function findProcesses(
  sql: Sql,
  nodeId: string,
  atMs: number,
): Promise<PastProcesses | null> {
  const at = { lte: new Date(atMs), gt: new Date(atMs - 2 * COARSE_STEP_MS) };
  const row = await sql.prisma.nodeProcesses.findFirst({
    where: { nodeId, at },
    orderBy: { at: 'desc' },
  });
  return row && { atMs: row.at.getTime(), facts: JSON.parse(row.facts) as FactValue };
}
