import type { Condition } from '@/common/alerting/alert';
import { isServerOutage } from '@/common/alerting/server-outage';
import type { Sql } from '@/server/db/database';
import { storeStatus } from '@/server/metrics/victoria/store-status';
import { hasBackupSucceeded } from '@/server/platform/backups/backup-watch';
import { isCompleteRollback } from './external-condition-queries';

/**
 * Finds which problems of monitors, rules, Alertmanager, channels, backups and rollbacks ended with
 * a good result. The others were removed, paused or have expired, which is not a recovery.
 * @param ended problems that their source no longer lists
 */
export async function findRecoveries(
  sql: Sql,
  ended: readonly Condition[],
  nowMs: number,
): Promise<Condition[]> {
  if (ended.length === 0) return [];
  const { rows } = await sql.query<{ key: string; text: string }>(
    `SELECT key, text FROM (
       SELECT 'external:monitor-' || name AS key, status ->> 'output' AS text FROM "Monitor"
       WHERE status ->> 'state' = 'ok'
       UNION ALL
       SELECT 'external:' || fingerprint, 'the alert is no longer firing' FROM "AlertExternal"
       WHERE severity = 'ok'
       UNION ALL
       SELECT 'external:channel-' || id, 'a notification was delivered' FROM "AlertChannel"
       WHERE "isOn" AND "troubleAt" IS NULL
     ) healthy WHERE key = ANY($1::text[])`,
    [ended.map(({ key }) => key)],
  );
  const texts = new Map(rows.map(({ key, text }) => [key, text]));
  if (await hasBackupSucceeded(sql)) texts.set('external:backup', 'The last backup succeeded.');
  const store = await storeStatus.find(sql);
  if (store && !store.outage)
    texts.set('external:sample-store', 'VictoriaMetrics is available and has all queued samples.');
  if (store && !store.settings)
    texts.set('external:sample-store-settings', 'VictoriaMetrics has the required flags.');
  for (const { key } of ended.filter(isCompleteRollback))
    texts.set(key, 'The rollback is over, and no host has reported a remaining change.');
  return ended.flatMap(({ order: _order, ...problem }): Condition[] => {
    const text = isServerOutage(problem)
      ? 'agents report to the server again'
      : texts.get(problem.key);
    return text === undefined
      ? []
      : [{ ...problem, severity: 'ok', isFlapping: false, sinceMs: nowMs, text }];
  });
}
