import type { Clock } from '@/common/base/clock';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import type { PendingNode } from '@/common/patching/patch-run';
import type { Sql } from '@/server/db/database';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import type { PatchData } from './patch-data';
import type { ReportedUpdates } from './patch-fleet-queries';

export interface ListAgeDeps {
  readonly database: Sql;
  readonly data: PatchData;
  readonly clock: Clock;
  readonly samples: Pick<SampleStore, 'samples'>;
}

/** The collector runs every hour. */
const LOOK_BACK_MS = 3 * HOUR_MS;
/** The limit of the collector `package_updates`. */
const AGE_DAYS_MAX = 7;

/** The age of each node's package lists, if it was measured recently. */
export async function findListAges(
  { database, data, clock, samples }: ListAgeDeps,
  nodeIds: readonly string[],
): Promise<ReadonlyMap<string, number>> {
  const series = await data.findListAgeSeries(database, nodeIds);
  if (series.length === 0) return new Map();
  const nowMs = clock.wallMs();
  const ids = series.map(({ id }) => id);
  const found = await samples.samples(ids, nowMs - LOOK_BACK_MS, nowMs + HOUR_MS);
  return new Map(
    series.flatMap(({ id, nodeId }) => {
      const [atMs, seconds] = [found.get(id)?.times.at(-1), found.get(id)?.values.at(-1)];
      if (atMs === undefined || seconds === undefined) return [];
      return [[nodeId, Math.round(seconds * 1_000 + Math.max(0, nowMs - atMs))] as const];
    }),
  );
}

/** Agents before 0.3.0 report the age of their lists, but do not judge it. */
export function withListAge(node: ReportedUpdates, listAgeMs: number | null): PendingNode {
  const days = Math.floor((listAgeMs ?? 0) / DAY_MS);
  const old = days > AGE_DAYS_MAX ? `package lists are ${days} days old; run "apt-get update"` : '';
  const uncertainty = node.uncertainty || old;
  const pending = uncertainty !== '' && node.pending === 0 ? null : node.pending;
  return { ...node, pending, uncertainty, listAgeMs };
}
