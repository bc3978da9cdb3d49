import type { MaintainedNode, MaintenanceTest } from '@/common/alerting/engine/node-maintenance';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { CLOCK_SKEW_MS_MAX, STALE_AFTER_MS } from '@/common/fleet/node';
import type { NodeQuery } from '@/common/fleet/node-query';
import type { Sql, SqlValue } from '@/server/db/database';
import { groupSetSql } from '@/server/db/node-sql';
import { SERVER_ALERTS_SQL } from './node-problem-queries';
import { HAS_AGENT, isGone, isLiveSql, statusSql } from './status-sql';

/** A page of nodes and the total number of matches. */
export interface FoundNodes {
  readonly ids: readonly string[];
  readonly total: number;
}

/**
 * Uses raw SQL, because Prisma cannot match substrings in arrays, escape `%` and `_`, or sort by
 * expressions.
 * @param nowMs the time at which states are evaluated
 * @throws {AppError} INVALID for an invalid group expression, with its position
 */
export async function searchNodes(
  sql: Sql,
  { query, group, state, agentsOnly, sort, descending, page, pageSize }: NodeQuery,
  nowMs: number,
): Promise<FoundNodes> {
  const wanted: SqlValue[] = [query, state ?? null, new Date(nowMs - STALE_AFTER_MS)];
  const inGroups = group === undefined ? 'TRUE' : groupSetSql(readGroupSet(group), wanted);
  const matches = `${MATCHES} AND ${inGroups} AND ${agentsOnly ? HAS_AGENT : 'TRUE'}`;
  const counted = await sql.query<{ total: number }>(
    `SELECT count(*)::int4 AS total FROM "Node" WHERE ${matches}`,
    wanted,
  );
  const { rows } = await sql.query<{ id: string }>(
    `SELECT id FROM "Node" WHERE ${matches} ORDER BY ${orderOf(sort, descending)}, lower(name), id
     LIMIT $${wanted.length + 1} OFFSET $${wanted.length + 2}`,
    [...wanted, pageSize, page * pageSize],
  );
  return { ids: rows.map(({ id }) => id), total: counted.rows[0]?.total ?? 0 };
}

interface WorstWanted {
  readonly count: number;
  readonly nowMs: number;
  readonly maintenanceOf: MaintenanceTest;
}

/**
 * The most urgent nodes, ordered by `attentionOf`, with a stable selection of healthy ones. Stale
 * nodes in maintenance come last, so they never displace unexpectedly stale ones.
 */
export async function findWorstNodes(
  sql: Sql,
  { count, nowMs, maintenanceOf }: WorstWanted,
): Promise<string[]> {
  const staleBefore = new Date(nowMs - STALE_AFTER_MS);
  const silent = await sql.query<MaintainedNode>(
    `SELECT id, "memberOf" FROM "Node" WHERE admission = 'active' AND NOT ${isLiveSql({ staleBefore: '$1' })}`,
    [staleBefore],
  );
  const expected = silent.rows.filter(maintenanceOf).map(({ id }) => id);
  const { rows } = await sql.query<{ id: string }>(
    `SELECT id FROM "Node" ORDER BY id = ANY($3::text[]),
       CASE ${statusSql({ staleBefore: '$1' })} WHEN 'live' THEN 5 WHEN 'quarantined' THEN 0
         WHEN 'waiting' THEN 1 WHEN 'down' THEN 2 WHEN 'stale' THEN 3 WHEN 'unreporting' THEN 4 END,
       CASE WHEN "checkCounts"[1] > 0 THEN 0 WHEN "checkCounts"[2] > 0 THEN 1
         WHEN id IN (SELECT member."nodeId" FROM ${SERVER_ALERTS_SQL}) THEN 1
         WHEN "checkCounts"[3] + "checkCounts"[4] > 0 THEN 2
         WHEN abs("clockSkewMs") > ${CLOCK_SKEW_MS_MAX} THEN 3 WHEN "collectorsFailing" > 0 THEN 4 END,
       name, id LIMIT $2`,
    [staleBefore, count, expected],
  );
  return rows.map(({ id }) => id);
}

const MATCHES = `
  ($1 = '' OR strpos(lower(name), lower($1)) > 0 OR strpos(lower(hostname), lower($1)) > 0
    OR strpos(lower(os), lower($1)) > 0
    OR EXISTS (SELECT FROM unnest("memberOf") AS member(name)
               WHERE strpos(lower(member.name), lower($1)) > 0))
  AND ($2::text IS NULL OR $2 = ${statusSql({ staleBefore: '$3' })})`;

/** A version is compared number by number, so that 0.10 follows 0.9. */
const VERSION = `CASE WHEN "agentVersion" <> '' THEN
  ARRAY(SELECT part[1]::int8 FROM regexp_matches("agentVersion", '\\d{1,18}', 'g') AS part) END`;

const COLUMNS: Readonly<Record<NodeQuery['sort'], string>> = {
  name: 'lower(name)',
  // Arrays sort element by element: critical count first, then warnings.
  checks: `nullif(nullif("checkCounts", '{}'), '{0,0,0,0,0,0}')`,
  cpu: '"cpuPercent"',
  memory: '"memoryPercent"',
  disk: '"diskPercent"',
  load: 'load1',
  version: VERSION,
  // Report age is irrelevant for nodes that are not admitted or have left. A down node ranks first
  // however recently it reported.
  state: `CASE WHEN admission <> 'active' THEN NULL WHEN ${isGone('left')} THEN 'infinity'
    WHEN ${isGone('dead')} THEN '-infinity' ELSE "lastReportAt" END`,
  age: '"lastReportAt"',
};

/** Unknown values sort last in both directions. */
function orderOf(sort: NodeQuery['sort'], descending: boolean): string {
  // An older report means a worse state and a greater age, so both invert the timestamp order.
  const isTime = sort === 'state' || sort === 'age';
  return `${COLUMNS[sort]} ${descending === isTime ? 'ASC' : 'DESC'} NULLS LAST`;
}
