import type { Database } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import { lockSealed } from './sealed-groups';
import { type SeriesHour, writeRollUps } from './sealed-roll-ups';
import type { DamageReport } from './sealed-samples';

/** Hours per transaction, which holds the connection for about 100 ms. */
const HOURS_AT_ONCE = 2_000;
/** Transactions per round, which runs once a minute. */
const MOVES_MAX = 10;

/** Migrates a batch of hourly roll-up rows to weekly rows; see `legacy-hours.ts`. */
export async function migrateLegacyHours(
  database: Database,
  claim: Claim,
  onDamage: DamageReport,
): Promise<void> {
  const { rows } = await database.query('SELECT FROM "SampleHour" LIMIT 1');
  let moved = rows.length === 0 ? 0 : HOURS_AT_ONCE;
  for (let moves = 0; moves < MOVES_MAX && moved === HOURS_AT_ONCE; moves++) {
    moved = await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      await lockSealed(sql);
      const { rows: hours } = await sql.query<SeriesHour>(
        `DELETE FROM "SampleHour" WHERE ("seriesId", hour) IN (
           SELECT "seriesId", hour FROM "SampleHour" ORDER BY "seriesId", hour LIMIT $1
         ) RETURNING "seriesId", hour, min, max, sum, count, last`,
        [HOURS_AT_ONCE],
      );
      await writeRollUps(sql, hours, onDamage);
      return hours.length;
    });
  }
}
