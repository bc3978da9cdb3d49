import type { Health } from '@/common/base/health';
import type { NodeCounts, NodeRow } from '@/common/fleet/node';
import type { Sql } from '@/server/db/database';
import {
  findNodesByHealth,
  findRowProblems,
  type HealthMoment,
  type RowProblems,
  rowCompleter,
} from './node-health-queries';
import { countNodes, findRows } from './node-store';

/** Fleets up to this size are shown in full. Larger ones are cut to the subscription limit. */
const WHOLE_FLEET_MAX = 500;
const WORST_OF_FLEET = 200;

/** The fleet without the values that change with every report. */
export interface FleetHealth {
  readonly byHealth: readonly (Health & { readonly count: number })[];
  readonly counts: NodeCounts;
  readonly collectorsFailing: number;
  /** The most urgent nodes first, then a stable selection of healthy ones. */
  readonly shownIds: readonly string[];
  readonly leftOut: number;
  /** Of the shown nodes. */
  readonly problems: RowProblems;
}

export async function findFleetHealth(sql: Sql, moment: HealthMoment): Promise<FleetHealth> {
  const groups = await findNodesByHealth(sql, moment);
  const all = groups.flatMap(({ ids }) => ids);
  const shownIds = all.length > WHOLE_FLEET_MAX ? all.slice(0, WORST_OF_FLEET) : all;
  const { rows } = await sql.query<{ failing: number }>(
    'SELECT coalesce(sum("collectorsFailing"), 0)::int4 AS failing FROM "Node"',
  );
  return {
    byHealth: groups.map(({ ids, ...health }) => ({ ...health, count: ids.length })),
    counts: await countNodes(sql, moment.nowMs),
    collectorsFailing: rows[0]?.failing ?? 0,
    shownIds,
    leftOut: all.length - shownIds.length,
    problems: await findRowProblems(sql, shownIds),
  };
}

/** The shown nodes with their latest vitals, sorted by name. */
export async function findFleetRows(
  sql: Sql,
  { shownIds, problems }: FleetHealth,
  moment: HealthMoment,
): Promise<NodeRow[]> {
  return (await findRows(sql, shownIds)).map(rowCompleter(problems, moment));
}
