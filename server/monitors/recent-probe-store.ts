import type { CheckState } from '@/common/base/check-state';
import { RECENT_PROBES_MAX, type RecentProbe } from '@/common/monitoring/monitor-view';
import type { Sql } from '@/server/db/database';

/** Compact, because every probe rewrites the list. */
type StoredProbe = readonly [atMs: number, state: CheckState, latencyMs: number | null];

/**
 * The new value of `monitor."recentProbes"`. Appending in SQL loses nothing when one server
 * receives a heartbeat while another evaluates the monitor.
 * @param added SQL for a JSON array of stored probes
 */
export function appendedProbesSql(added: string): string {
  return `jsonb_path_query_array(monitor."recentProbes" || ${added}, '$[last - ${RECENT_PROBES_MAX - 1} to last]')`;
}

export async function addRecentProbes(
  sql: Sql,
  probes: ReadonlyMap<string, readonly RecentProbe[]>,
): Promise<void> {
  if (probes.size === 0) return;
  const rows = [...probes].map(([name, added]) => ({
    name,
    added: added.map(
      ({ atMs, state, latencyMs }): StoredProbe => [
        atMs,
        state,
        latencyMs && Math.round(latencyMs * 100) / 100,
      ],
    ),
  }));
  await sql.query(
    `UPDATE "Monitor" monitor SET "recentProbes" = ${appendedProbesSql('given.added')}
     FROM jsonb_to_recordset($1::jsonb) AS given (name text, added jsonb)
     WHERE monitor.name = given.name`,
    [JSON.stringify(rows)],
  );
}

/** Oldest first. */
export async function findRecentProbes(
  sql: Sql,
  names: readonly string[],
): Promise<Map<string, RecentProbe[]>> {
  const { rows } = await sql.query<{ name: string; probes: StoredProbe[] }>(
    'SELECT name, "recentProbes" AS probes FROM "Monitor" WHERE name = ANY($1::text[])',
    [names],
  );
  return new Map(
    rows.map(({ name, probes }) => [
      name,
      probes.map(([atMs, state, latencyMs]) => ({ atMs, state, latencyMs })),
    ]),
  );
}
