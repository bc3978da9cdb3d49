import type { Sql } from '../db/database';

const DAY_MS = 86_400_000;
/** Of one statement: others wait for the embedded database meanwhile. */
const AT_ONCE = 5_000;

/**
 * Series that got a sample while none of them was open. Those that were over are not listed, see `liveDayOf`,
 * and would not be until their hour is sealed.
 */
export class WokenSeries {
  readonly #ids: number[] = [];

  add(seriesId: number): void {
    this.#ids.push(seriesId);
  }

  /** Marks them as alive. @param onBack told of each node or source that has series again */
  async mark(sql: Sql, nowMs: number, onBack: (nodeId: string) => void): Promise<void> {
    const ids = this.#ids.splice(0);
    for (let start = 0; start < ids.length; start += AT_ONCE) {
      const { rows } = await sql.query<{ nodeId: string }>(
        `WITH back AS (
           UPDATE "Series" SET "liveDay" = $2 WHERE id = ANY($1::int[]) AND "liveDay" < $2 RETURNING "nodeId")
         SELECT DISTINCT "nodeId" FROM back`,
        [ids.slice(start, start + AT_ONCE), Math.floor(nowMs / DAY_MS)],
      );
      for (const { nodeId } of rows) onBack(nodeId);
    }
  }
}
