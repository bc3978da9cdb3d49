import type { Sql } from '@/server/db/database';
import type { OpenSamples } from './open-samples';

const DAY_MS = 86_400_000;
/** Of one statement: others wait for the embedded database meanwhile. */
const AT_ONCE = 5_000;

/**
 * Series that got a sample while none of them was open. Those that were over are not listed, see `liveDayOf`,
 * and would not be until their hour is sealed.
 */
export class ReactivatedSeries {
  readonly #ids: number[] = [];

  add(seriesId: number): void {
    this.#ids.push(seriesId);
  }

  /** Marks them as alive, but for those that were filled in for another day. @returns whose are listed again */
  async mark(sql: Sql, open: OpenSamples, nowMs: number): Promise<ReadonlySet<string>> {
    const today = Math.floor(nowMs / DAY_MS);
    const ids = this.#ids.splice(0).filter((id) => (open.last(id)?.atMs ?? 0) >= today * DAY_MS);
    const nodeIds = new Set<string>();
    for (let start = 0; start < ids.length; start += AT_ONCE) {
      const { rows } = await sql.query<{ nodeId: string }>(
        `WITH marked AS (UPDATE "Series" SET "liveDay" = $2 WHERE id = ANY($1::int[]) AND "liveDay" < $2)
         SELECT DISTINCT "nodeId" FROM "Series" WHERE id = ANY($1::int[]) AND "liveDay" < $2 - 1`,
        [ids.slice(start, start + AT_ONCE), today],
      );
      for (const { nodeId } of rows) nodeIds.add(nodeId);
    }
    return nodeIds;
  }
}
