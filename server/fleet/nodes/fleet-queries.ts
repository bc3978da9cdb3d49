import { type Health, healthOfRank } from '@/common/base/health';
import { byNodeName, type NodeCounts, type NodeRow, STALE_AFTER_MS } from '@/common/fleet/node';
import { nodeQuery, type OverviewQuery } from '@/common/fleet/node-query';
import type { Sql, SqlValue } from '@/server/db/database';
import {
  findRowProblems,
  type HealthMoment,
  isImpairedSql,
  type RowProblems,
  rankedNodesSql,
  rowCompleter,
} from './node-health-queries';
import { searchNodes } from './node-list-queries';
import { countNodes, findRows } from './node-store';
import { HAS_AGENT } from './status-sql';

/** Fleets up to this size are shown in full. Larger ones are cut to the subscription limit. */
const WHOLE_FLEET_MAX = 500;
const WORST_OF_FLEET = 200;

/** The fleet without the values that change with every report. */
export interface FleetHealth {
  readonly byHealth: readonly (Health & { readonly count: number })[];
  readonly counts: NodeCounts;
  readonly collectorsFailing: number;
  readonly agents: number;
  /** The most urgent nodes first, and then by name. */
  readonly shownIds: readonly string[];
  /** All nodes. */
  readonly idsByName: readonly string[];
  /** The shown nodes that can have a problem of their own, apart from their checks. */
  readonly impairedIds: readonly string[];
  /** Of the shown nodes. */
  readonly problems: RowProblems;
}

interface HealthGroup {
  readonly health: number;
  readonly ids: readonly string[];
  /** In the order of `ids`. */
  readonly names: readonly string[];
  readonly impairedIds: readonly string[] | null;
  readonly collectorsFailing: number;
  readonly agents: number;
}

async function findHealthGroups(sql: Sql, moment: HealthMoment): Promise<readonly HealthGroup[]> {
  const values: SqlValue[] = [new Date(moment.nowMs - STALE_AFTER_MS)];
  const nodes = await rankedNodesSql(sql, values, moment);
  const { rows } = await sql.query<HealthGroup>(
    `SELECT health, json_agg(id ORDER BY name, id) AS ids, json_agg(name ORDER BY name, id) AS names,
       json_agg(id) FILTER (WHERE ${isImpairedSql('$1')}) AS "impairedIds",
       sum("collectorsFailing")::int4 AS "collectorsFailing",
       count("lastReportAt") FILTER (WHERE admission = 'active' AND ${HAS_AGENT})::int4 AS agents
     FROM ${nodes} GROUP BY 1 ORDER BY 1`,
    values,
  );
  return rows;
}

export async function findFleetHealth(sql: Sql, moment: HealthMoment): Promise<FleetHealth> {
  const groups = await findHealthGroups(sql, moment);
  const byName = groups
    .flatMap(({ health, ids, names }) =>
      ids.map((id, at) => ({ id, name: names[at] ?? '', health })),
    )
    .sort(byNodeName);
  const all = byName.toSorted((one, other) => one.health - other.health).map(({ id }) => id);
  const shownIds = all.length > WHOLE_FLEET_MAX ? all.slice(0, WORST_OF_FLEET) : all;
  const impaired = new Set(groups.flatMap(({ impairedIds }) => impairedIds ?? []));
  return {
    byHealth: groups.map(({ health, ids }) => ({ ...healthOfRank(health), count: ids.length })),
    counts: await countNodes(sql, moment.nowMs),
    collectorsFailing: groups.reduce((sum, group) => sum + group.collectorsFailing, 0),
    agents: groups.reduce((sum, group) => sum + group.agents, 0),
    shownIds,
    idsByName: byName.map(({ id }) => id),
    impairedIds: shownIds.filter((id) => impaired.has(id)),
    problems: await findRowProblems(sql, shownIds),
  };
}

/** Nodes with their latest vitals, sorted by name. */
interface FleetRows {
  /** Those that the query selects. */
  readonly nodes: readonly NodeRow[];
  readonly leftOut: number;
  /** The nodes that may have a problem apart from their checks, even if the query omits them. */
  readonly impaired: readonly NodeRow[];
}

export async function findFleetRows(
  sql: Sql,
  fleet: FleetHealth,
  moment: HealthMoment,
  query: OverviewQuery,
): Promise<FleetRows> {
  const listed = new Set(await findListedIds(sql, fleet, moment, query));
  const impaired = new Set(fleet.impairedIds);
  const ids = [...new Set([...listed, ...impaired])];
  const isKnown = ids.every((id) => fleet.problems.found.has(id));
  const problems = isKnown ? fleet.problems : await findRowProblems(sql, ids);
  const rows = (await findRows(sql, ids)).map(rowCompleter(problems, moment));
  return {
    nodes: rows.filter(({ id }) => listed.has(id)),
    leftOut: Math.max(0, fleet.idsByName.length - listed.size),
    impaired: rows.filter(({ id }) => impaired.has(id)),
  };
}

async function findListedIds(
  sql: Sql,
  { shownIds, idsByName }: FleetHealth,
  moment: HealthMoment,
  { sort = 'health', limit = shownIds.length }: OverviewQuery,
): Promise<readonly string[]> {
  if (sort === 'health') return shownIds.slice(0, limit);
  if (sort === 'name' || limit >= idsByName.length) return idsByName.slice(0, limit);
  const highest = nodeQuery.parse({ sort, descending: true, pageSize: limit });
  return (await searchNodes(sql, highest, moment)).ids;
}
