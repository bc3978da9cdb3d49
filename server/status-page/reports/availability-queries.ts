import type { PastStanding } from '@/common/admin/history-view';
import type { SilenceSpan } from '@/common/alerting/engine/silence-calendar';
import type { CheckState } from '@/common/base/check-state';
import type { StateSince } from '@/common/monitoring/availability';
import type { Sql } from '@/server/db/database';

export interface TrackedMonitor {
  /** A monitor's name, or `role:ID`. */
  readonly name: string;
  readonly checkedMs: number;
  readonly expiresMs: number;
}

export async function findTrackedMonitors(sql: Sql): Promise<readonly TrackedMonitor[]> {
  const { rows } = await sql.query<TrackedMonitor>(
    `SELECT name, (status ->> 'checkedMs')::float8 AS "checkedMs",
       (status ->> 'expiresMs')::float8 AS "expiresMs" FROM "Monitor"`,
  );
  return rows;
}

interface States {
  readonly MonitorEvent: CheckState;
  readonly NodeEvent: PastStanding;
}

const COLUMNS = {
  MonitorEvent: { key: 'name', order: 'at' },
  NodeEvent: { key: '"nodeId"', order: 'at, id' },
} as const;

/** Every state change in a period, oldest first, including the state at its start. */
export async function findStateChanges<Table extends keyof States>(
  sql: Sql,
  table: Table,
  keys: readonly string[],
  { startMs, endMs }: SilenceSpan,
): Promise<ReadonlyMap<string, readonly StateSince<States[Table]>[]>> {
  const { key, order } = COLUMNS[table];
  const { rows } = await sql.query<{ key: string; changes: StateSince<States[Table]>[] | null }>(
    `SELECT wanted.key, (
       SELECT json_agg(json_build_object('fromMs', extract(epoch FROM at) * 1000, 'state', state)
                       ORDER BY ${order})
       FROM "${table}" WHERE ${key} = wanted.key AND at < $3 AND at >= coalesce(
         (SELECT max(at) FROM "${table}" WHERE ${key} = wanted.key AND at <= $2), $2)) AS changes
     FROM unnest($1::text[]) AS wanted(key)`,
    [keys, new Date(startMs), new Date(endMs)],
  );
  return new Map(rows.map((row) => [row.key, row.changes ?? []]));
}
