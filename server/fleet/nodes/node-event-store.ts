import type { PastStanding } from '@/common/admin/history-view';
import { SNAPSHOT_RETENTION_MS } from '@/common/fleet/node-snapshot';
import type { StateSince } from '@/common/monitoring/availability';
import type { Database, Sql } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';
import { UNLESS_BUSY } from './staleness-store';
import { recordedStatusSql } from './status-sql';

/** Retention of node status history, about 80 bytes per change. */
export const NODE_EVENTS_RETENTION_MS = SNAPSHOT_RETENTION_MS;

/** The per-node limit, which bounds a flapping node. */
const EVENTS_MAX = 5_000;

const SILENT = `('down', 'stale', 'unreporting', 'left')`;

/**
 * Records status changes using the shared status rule. A stale status starts at the last report;
 * any other starts now.
 * @param before the staleness cutoff
 */
export async function recordStatuses(sql: Sql, before: Date, now: Date): Promise<void> {
  const state = recordedStatusSql({ staleBefore: '$1' });
  await sql.query(
    `WITH standing AS MATERIALIZED (
       SELECT id, ${state} AS state, "recordedState" AS earlier FROM "Node" WHERE "recordedState" <> ${state}
       ${UNLESS_BUSY}),
     changed AS (
       UPDATE "Node" node SET "recordedState" = standing.state FROM standing WHERE standing.id = node.id
       RETURNING node.id, standing.state, node."lastReportAt", standing.earlier)
     INSERT INTO "NodeEvent" ("nodeId", at, state)
     SELECT id, CASE WHEN state IN ${SILENT} AND (earlier = 'live' OR earlier IN ${SILENT})
       THEN greatest("lastReportAt", (SELECT max(at) FROM "NodeEvent" WHERE "nodeId" = changed.id))
       ELSE $2::timestamptz END, state
     FROM changed`,
    [before, now],
  );
}

/** The latest report of any node to any server, if any. */
export async function lastSeenMs(sql: Sql): Promise<number | undefined> {
  const { rows } = await sql.query<{ at: Date | null }>(
    'SELECT max("lastReportAt") AS at FROM "Node"',
  );
  return rows[0]?.at?.getTime();
}

/**
 * Marks node status as unknown from the start of a server outage.
 * @param sql of a transaction
 */
export async function recordUnwatched(sql: Sql, sinceMs: number): Promise<void> {
  // No row may be skipped, and row locks would deadlock with reports from the reconnecting fleet.
  await sql.query('LOCK TABLE "Node" IN EXCLUSIVE MODE');
  await sql.query(
    `WITH changed AS (UPDATE "Node" SET "recordedState" = 'unwatched'
       WHERE "recordedState" NOT IN ('', 'unwatched') RETURNING id)
     INSERT INTO "NodeEvent" ("nodeId", at, state)
     SELECT id, greatest($1, (SELECT max(at) FROM "NodeEvent" WHERE "nodeId" = changed.id)),
       'unwatched' FROM changed`,
    [new Date(sinceMs)],
  );
}

/** Status changes since a time, oldest first, including the status at that time. */
export async function findStatuses(
  sql: Sql,
  nodeIds: readonly string[],
  sinceMs: number,
): Promise<ReadonlyMap<string, readonly StateSince<PastStanding>[]>> {
  const { rows } = await sql.query<{ nodeId: string; at: Date; state: PastStanding }>(
    `SELECT event.* FROM unnest($1::text[]) AS wanted(id), LATERAL (
       (SELECT "nodeId", at, state, id FROM "NodeEvent"
        WHERE "nodeId" = wanted.id AND at >= $2 ORDER BY at DESC, id DESC LIMIT ${EVENTS_MAX})
       UNION ALL
       (SELECT "nodeId", at, state, id FROM "NodeEvent"
        WHERE "nodeId" = wanted.id AND at < $2 ORDER BY at DESC, id DESC LIMIT 1)) event
     ORDER BY event.at, event.id`,
    [nodeIds, new Date(sinceMs)],
  );
  const found = new Map<string, StateSince<PastStanding>[]>(nodeIds.map((id) => [id, []]));
  for (const { nodeId, at, state } of rows)
    found.get(nodeId)?.push({ fromMs: at.getTime(), state });
  return found;
}

/**
 * The known status of nodes at a time.
 * @param nodeIds defaults to all nodes
 */
export async function findStatusesAt(
  sql: Sql,
  atMs: number,
  nodeIds?: readonly string[],
): Promise<ReadonlyMap<string, PastStanding>> {
  const { rows } = await sql.query<{ id: string; state: PastStanding }>(
    `SELECT node.id, event.state FROM "Node" node, LATERAL (
       SELECT state FROM "NodeEvent" WHERE "nodeId" = node.id AND at <= $1
       ORDER BY at DESC, id DESC LIMIT 1) event
     WHERE $2::text[] IS NULL OR node.id = ANY($2::text[])`,
    [new Date(atMs), nodeIds ?? null],
  );
  return new Map(rows.map(({ id, state }) => [id, state]));
}

/** Deletes expired events, except the last, which defines the start of the retained period. */
export async function expireNodeEvents(database: Database, beforeMs: number): Promise<void> {
  await database.query(
    `DELETE FROM "NodeEvent" event
     WHERE at < $1 AND NOT ${isRetained('at', NODE_EVENTS_RETENTION_MS)} AND EXISTS (
       SELECT FROM "NodeEvent" later WHERE later."nodeId" = event."nodeId" AND later.at < $1
         AND (later.at, later.id) > (event.at, event.id))`,
    [new Date(beforeMs)],
  );
}
