import { AGENT_NUMBERS } from '@/common/protocol/saved-alerts';
import type { Database } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';
import { EXTERNAL_ALERT_TTL_MS } from './external-alert-queries';

const DAY_MS = 86_400_000;
/** Retention periods for incidents and deliveries. */
const INCIDENTS_MS = 400 * DAY_MS;
const DELIVERIES_MS = 90 * DAY_MS;
const ROWS_AT_ONCE = 1_000;

/** Deletes expired alerts, preserving the last incident number. */
export async function expireAlerts(database: Database, nowMs: number): Promise<void> {
  const old = new Date(nowMs - INCIDENTS_MS);
  await inBatches(database, {
    text: `DELETE FROM "AlertIncident" WHERE id IN (
      SELECT id FROM "AlertIncident" WHERE "isSettled" AND ${isExpired('"closedAt"', INCIDENTS_MS)}
        AND id <> (SELECT coalesce(max(id) FILTER (WHERE id < ${AGENT_NUMBERS.first}), 0) FROM "AlertIncident")
      LIMIT $2)`,
    before: old,
  });
  for (const table of ['AlertMember', 'AlertTold', 'AlertEvent']) {
    await inBatches(database, {
      text: `DELETE FROM "${table}" WHERE ctid IN (
        SELECT part.ctid FROM "${table}" part
        WHERE (part."incidentId" >= ${AGENT_NUMBERS.first} OR part."incidentId" <
            (SELECT coalesce(min(id), 0) FROM "AlertIncident" WHERE "openedAt" > $1))
          AND NOT EXISTS (SELECT 1 FROM "AlertIncident" whole WHERE whole.id = part."incidentId")
        LIMIT $2)`,
      before: old,
    });
  }
  await inBatches(database, {
    text: `DELETE FROM "CheckEvidence" WHERE id IN (
      SELECT id FROM "CheckEvidence" WHERE ${isExpired('at', INCIDENTS_MS)} LIMIT $2)`,
    before: old,
  });
  await inBatches(database, {
    text: `DELETE FROM "AlertSilence" WHERE ctid IN (
      SELECT ctid FROM "AlertSilence"
      WHERE ${isExpired('least("endedAt", "overAt")', INCIDENTS_MS)} LIMIT $2)`,
    before: old,
  });
  // Without the record of an undelivered message, its incident would read as notified.
  await inBatches(database, {
    text: `DELETE FROM "AlertDelivery" WHERE id IN (
      SELECT id FROM "AlertDelivery"
      WHERE ${isExpired('"createdAt"', DELIVERIES_MS)} AND state <> 'waiting'
        AND (state IN ('delivered', 'merged') OR NOT EXISTS (
          SELECT FROM "AlertIncident" incident WHERE incident.id = ANY("incidentIds")))
      LIMIT $2)`,
    before: new Date(nowMs - DELIVERIES_MS),
  });
  await inBatches(database, {
    text: `DELETE FROM "AlertExternal" WHERE ctid IN (
      SELECT ctid FROM "AlertExternal" WHERE "saidAt" < $1 LIMIT $2)`,
    before: new Date(nowMs - EXTERNAL_ALERT_TTL_MS),
  });
  await inBatches(database, {
    text: `DELETE FROM "AlertThread" WHERE ctid IN (
      SELECT ctid FROM "AlertThread" WHERE ${isExpired('at', DELIVERIES_MS)} LIMIT $2)`,
    before: new Date(nowMs - DELIVERIES_MS),
  });
}

function isExpired(at: string, retentionMs: number): string {
  return `${at} < $1 AND NOT ${isRetained(at, retentionMs)}`;
}

/** Releases the connection between batches. */
async function inBatches(
  database: Database,
  { text, before }: { readonly text: string; readonly before: Date },
): Promise<void> {
  for (;;) {
    const { affected } = await database.query(text, [before, ROWS_AT_ONCE]);
    if (affected < ROWS_AT_ONCE) return;
  }
}
