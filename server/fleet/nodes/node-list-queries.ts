import { HEALTH_ORDER, labelOf } from '@/common/base/health';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { NODE_STATUSES, STALE_AFTER_MS } from '@/common/fleet/node';
import { connectionRank } from '@/common/fleet/node-health';
import type { NodeQuery } from '@/common/fleet/node-query';
import type { Sql, SqlValue } from '@/server/db/database';
import { groupSetSql } from '@/server/db/node-sql';
import { type HealthMoment, rankedNodesSql } from './node-health-queries';
import { HAS_AGENT, statusSql } from './status-sql';

/** A page of nodes and the total number of matches. */
export interface FoundNodes {
  readonly ids: readonly string[];
  readonly total: number;
}

/**
 * Uses raw SQL, because Prisma cannot match substrings in arrays, escape `%` and `_`, or sort by
 * expressions.
 * @throws {AppError} INVALID for an invalid group expression, with its position
 */
export async function searchNodes(
  sql: Sql,
  { query, group, state, health, ids, agentsOnly, sort, descending, page, pageSize }: NodeQuery,
  moment: HealthMoment,
): Promise<FoundNodes> {
  const wanted: SqlValue[] = [query, state ?? null, new Date(moment.nowMs - STALE_AFTER_MS)];
  const inGroups = group === undefined ? 'TRUE' : groupSetSql(readGroupSet(group), wanted);
  const isListed = ids === undefined ? 'TRUE' : `id = ANY($${wanted.push(ids)}::text[])`;
  const usesHealth = sort === 'health' || health !== undefined;
  const nodes = usesHealth ? await rankedNodesSql(sql, wanted, moment) : '"Node"';
  // `ok` is the state of a check. A node without problems is `healthy`.
  const label = health === 'ok' ? 'healthy' : health;
  const ranks = HEALTH_ORDER.flatMap((one, rank) => (labelOf(one) === label ? rank : []));
  const matches = `${MATCHES} AND ${inGroups} AND ${isListed} AND ${agentsOnly ? HAS_AGENT : 'TRUE'}
    AND ${health === undefined ? 'TRUE' : `health IN (${ranks.join()})`}`;
  const { rows } = await sql.query<{ id: string; total: number }>(
    `SELECT id, (count(*) OVER ())::int4 AS total FROM ${nodes} WHERE ${matches}
     ORDER BY ${orderOf(sort, descending)}, lower(name), id
     LIMIT $${wanted.length + 1} OFFSET $${wanted.length + 2}`,
    [...wanted, pageSize, page * pageSize],
  );
  const count = `SELECT count(*)::int4 AS total FROM ${nodes} WHERE ${matches}`;
  const isPastEnd = rows.length === 0 && page > 0;
  const [counted] = isPastEnd ? (await sql.query<{ total: number }>(count, wanted)).rows : rows;
  return { ids: rows.map(({ id }) => id), total: counted?.total ?? 0 };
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
  health: 'health',
  // Arrays sort element by element: critical count first, then warnings.
  checks: `nullif(nullif("checkCounts", '{}'), '{0,0,0,0,0,0}')`,
  cpu: '"cpuPercent"',
  memory: '"memoryPercent"',
  disk: '"diskPercent"',
  load: 'load1',
  version: VERSION,
  state: `CASE ${statusSql({ staleBefore: '$3' })}
    ${NODE_STATUSES.map((one) => `WHEN '${one}' THEN ${connectionRank(one)}`).join(' ')} END`,
  age: '"lastReportAt"',
};

/** Unknown values sort last in both directions. */
function orderOf(sort: NodeQuery['sort'], descending: boolean): string {
  // Descending is worst first, which is the lowest rank and the oldest report.
  const isInverted = sort === 'health' || sort === 'state' || sort === 'age';
  const columns = sort === 'state' ? [COLUMNS.state, COLUMNS.age] : [COLUMNS[sort]];
  const direction = descending === isInverted ? 'ASC' : 'DESC';
  return columns.map((column) => `${column} ${direction} NULLS LAST`).join();
}
