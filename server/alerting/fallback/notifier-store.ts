import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { Capability } from '@/common/protocol/capabilities';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';

/** Notifiers per zone: one is active and the others are standbys. */
const NOTIFIERS_MAX = 5;
/** Skips nodes whose last report is this much older than the latest in their zone. */
const BEHIND_SECONDS = 600;
/** An agent that knows neither items nor server outages. */
const IS_OLDER_AGENT = `NOT coalesce(capabilities @> '"check-items"', false)`;

/**
 * Selects each zone's fallback notifiers, which stay the same while they report. Gossiping members
 * come before standalone agents. The number is limited because agents declare their own role and
 * notifiers receive all channel secrets.
 * @returns the zone of each
 */
export async function findNotifiers(sql: Sql): Promise<ReadonlyMap<string, string>> {
  const { rows } = await sql.query<{ id: string; zone: string }>(
    `WITH able AS (
       SELECT id, ${ZONE_OF_NODE} AS zone, "mayRelay", "lastReportAt" FROM "Node"
       WHERE admission = 'active' AND ("mayRelay" OR "isLone")
     ), judged AS (
       SELECT id, zone, "mayRelay", "lastReportAt" IS NULL OR "lastReportAt" < max("lastReportAt")
         OVER (PARTITION BY zone) - interval '${BEHIND_SECONDS} seconds' AS "isBehind" FROM able
     ), ranked AS (
       SELECT id, zone, row_number() OVER (
         PARTITION BY zone ORDER BY "isBehind", "mayRelay" DESC, md5(zone || id)
       ) AS turn FROM judged
     )
     SELECT id, zone FROM ranked WHERE turn <= ${NOTIFIERS_MAX}
       OR NOT EXISTS (SELECT 1 FROM "Zone" WHERE name = zone AND "hasGossip")`,
  );
  return new Map(rows.map(({ id, zone }) => [id, zone]));
}

/** Whether a notifier may report for another node, which must be in its zone. */
export async function mayReportFor(
  sql: Sql,
  nodeId: string,
  otherId: string,
  nowMs: number,
): Promise<boolean> {
  const { rows } = await sql.query(
    `SELECT 1 FROM "Node" JOIN "Node" other ON COALESCE(NULLIF(other.zone, ''), 'default') = ${ZONE_OF_NODE}
     WHERE "Node".id = $1 AND "Node"."mayRelay" AND other.id = $2 AND other.admission = 'active'
       AND NOT ${isLiveSql({ node: 'other', staleBefore: '$3' })}`,
    [nodeId, otherId, new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows.length > 0;
}

export async function findLastSeenTogether(
  sql: Sql,
  ids: readonly string[],
  before: Date,
  windowSeconds: number,
) {
  const { rows } = await sql.query<{ id: string }>(
    `SELECT id FROM (
       SELECT id, "lastReportAt" AS at, max("lastReportAt") OVER () AS last FROM "Node"
       WHERE id = ANY($1::text[])
     ) teller WHERE last < $2 AND at > last - make_interval(secs => $3)`,
    [ids, before, windowSeconds],
  );
  return rows;
}

export async function findNotSeenSince(sql: Sql, ids: readonly string[], since: Date) {
  const { rows } = await sql.query<{ id: string }>(
    'SELECT id FROM "Node" WHERE id = ANY($1::text[]) AND "lastReportAt" < $2',
    [ids, since],
  );
  return rows;
}

/**
 * Selects the node whose notifier announces a server outage. It prefers a healthy, current agent
 * that no failed parent can cut off, that would survive the server's host, and one with peers to
 * take over.
 * @returns empty without candidates
 */
export async function findAnnouncer(
  sql: Sql,
  notifierIds: readonly string[],
  serverHostname: string,
): Promise<string> {
  const { rows } = await sql.query<{ id: string }>(
    `SELECT id FROM "Node" WHERE id = ANY($1::text[])
     ORDER BY "peerState" = 'left' OR id IN (
         SELECT member."nodeId" FROM "AlertMember" member
         JOIN "AlertIncident" incident ON incident.id = member."incidentId"
         WHERE incident."closedAt" IS NULL AND member."check" = '' AND member.severity <> 'ok'),
       ${IS_OLDER_AGENT}, parents <> '{}', hostname = $2, "isLone", "enrolledAt", id
     LIMIT 1`,
    [notifierIds, serverHostname],
  );
  return rows[0]?.id ?? '';
}

/** Those of the nodes whose agent has not announced a capability. */
export async function findAgentsWithout(
  sql: Sql,
  ids: readonly string[],
  capability: Capability,
): Promise<ReadonlySet<string>> {
  const { rows } = await sql.query<{ id: string }>(
    `SELECT id FROM "Node"
     WHERE id = ANY($1::text[]) AND NOT coalesce(capabilities @> to_jsonb($2::text), false)`,
    [ids, capability],
  );
  return new Set(rows.map(({ id }) => id));
}

/**
 * The agents that notify only of their own problems: gossip is off, or, as by default, it listens
 * on loopback and no other agent shares the host.
 */
export async function findStandalone(sql: Sql): Promise<ReadonlySet<string>> {
  const { rows } = await sql.query<{ id: string }>(
    `SELECT id FROM (SELECT *, count(*) OVER (PARTITION BY hostname) AS agents FROM "Node"
       WHERE admission = 'active') "Node"
     WHERE "isLone" OR agents = 1 AND "gossipAddresses" <> '{}' AND NOT EXISTS (
       SELECT FROM unnest("gossipAddresses") AS address
       WHERE NOT starts_with(address, '127.') AND NOT starts_with(address, '[::1]'))
       AND NOT EXISTS (SELECT FROM "Zone" own WHERE own.name = ${ZONE_OF_NODE} AND own."hasGossip")`,
  );
  return new Set(rows.map(({ id }) => id));
}
