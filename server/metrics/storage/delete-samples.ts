import { GROUP, groupOf, indexInGroup } from '@/common/metrics/series/group-codec';
import type { Database, Sql } from '@/server/db/database';
import { lockSealed, readGroups, writeGroups } from './sealed-groups';

/** Hours per transaction, to limit how long the embedded database is blocked. */
const HOURS_AT_ONCE = 100;

/** Deletes the sealed data of these series, preserving other series in the same rows. */
export async function deleteSamples(
  database: Database,
  seriesIds: readonly number[],
): Promise<void> {
  const groups = new Map<number, Set<number>>();
  for (const id of seriesIds) {
    groups.set(groupOf(id), (groups.get(groupOf(id)) ?? new Set()).add(indexInGroup(id)));
  }
  for (const [group, places] of groups) {
    if (await isWhole(database, group, places)) {
      await database.query('DELETE FROM "SampleGroup" WHERE "group" = $1', [group]);
    } else await rewrite(database, group, places);
  }
}

/** Whether no other series is left in the group. */
async function isWhole(sql: Sql, group: number, places: ReadonlySet<number>): Promise<boolean> {
  const first = group * GROUP;
  const { rows } = await sql.query<{ id: number }>(
    'SELECT id FROM "Series" WHERE id >= $1 AND id < $2',
    [first, first + GROUP],
  );
  return rows.every(({ id }) => places.has(id - first));
}

async function rewrite(
  database: Database,
  group: number,
  places: ReadonlySet<number>,
): Promise<void> {
  const { rows } = await database.query<{ first: number | null; last: number | null }>(
    'SELECT min(hour) AS first, max(hour) AS last FROM "SampleGroup" WHERE "group" = $1',
    [group],
  );
  const { first, last } = rows[0] ?? {};
  if (typeof first !== 'number' || typeof last !== 'number') return;
  for (let hour = first; hour <= last; hour += HOURS_AT_ONCE) {
    await database.transaction(async (sql) => {
      await lockSealed(sql);
      const hours = { groups: [group], first: hour, end: hour + HOURS_AT_ONCE };
      const found = await readGroups(sql, hours, () => undefined);
      const changed = found.filter(
        ({ series }) => [...places].filter((place) => series.delete(place)).length > 0,
      );
      await writeGroups(sql, changed);
    });
  }
}
