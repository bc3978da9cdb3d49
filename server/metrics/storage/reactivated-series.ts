import type { Sql } from '@/server/db/database';
import type { OpenSamples } from './open-samples';

const DAY_MS = 86_400_000;
/** Series per statement, to limit how long the embedded database is blocked. */
const AT_ONCE = 5_000;

/**
 * Tracks series that receive a sample while they have no open ones. An inactive series would
 * otherwise stay unlisted until its hour is sealed; see `liveDayOf`.
 */
export class ReactivatedSeries {
  readonly #ids: number[] = [];

  add(seriesId: number): void {
    this.#ids.push(seriesId);
  }

  /**
   * Marks the series as active, except those backfilled for another day.
   * @returns the owners of the reactivated series
   */
  async mark(sql: Sql, open: OpenSamples, nowMs: number): Promise<ReadonlySet<string>> {
    const today = Math.floor(nowMs / DAY_MS);
    const ids = this.#ids.splice(0);
    // Decodes the open hour, which for a whole fleet would block the event loop for seconds.
    const isOfToday = (id: number) => (open.last(id)?.atMs ?? 0) >= today * DAY_MS;
    const nodeIds = new Set<string>();
    for (let start = 0; start < ids.length; start += AT_ONCE) {
      const { rows } = await sql.query<{ nodeId: string }>(
        `WITH marked AS (UPDATE "Series" SET "liveDay" = $2 WHERE id = ANY($1::int[]) AND "liveDay" < $2)
         SELECT DISTINCT "nodeId" FROM "Series" WHERE id = ANY($1::int[]) AND "liveDay" < $2 - 1`,
        [ids.slice(start, start + AT_ONCE).filter(isOfToday), today],
      );
      for (const { nodeId } of rows) nodeIds.add(nodeId);
    }
    return nodeIds;
  }
}
