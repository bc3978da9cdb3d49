import type { RecordedAlerts } from '@/common/alerting/recorded-alerts';
import type { Sql } from '@/server/db/database';
import { findSilence } from '../silences/silence-store';
import { INCIDENT_COLUMNS, incidentRows, type StoredRow } from './incident-row';

/** Migration 0133 creates it. */
const SILENCE_ID = 'upgrade-0-5-0';
const ROWS_MAX = 5;

/** An alert in which another check names the fault was notified anyway. */
const IS_RECORDED = `incident.id IN (SELECT "incidentId" FROM "AlertMember" WHERE "check" = ANY($1::text[]))
  AND NOT EXISTS (SELECT FROM "AlertMember" other
    WHERE other."incidentId" = incident.id AND other."check" <> ALL($1::text[]))`;

/** @returns null in a new installation, and once the notifications are enabled */
export async function findRecordedAlerts(sql: Sql): Promise<RecordedAlerts | null> {
  const silence = await findSilence(sql, SILENCE_ID);
  if (silence === undefined || silence.endedMs !== null) return null;
  const { rows } = await sql.query<StoredRow & { total: number }>(
    `SELECT ${INCIDENT_COLUMNS}, count(*) OVER ()::int4 AS total FROM "AlertIncident" incident
     WHERE ${IS_RECORDED} ORDER BY incident.id DESC LIMIT ${ROWS_MAX}`,
    [silence.matcher.checks],
  );
  return {
    silenceId: silence.id,
    sinceMs: silence.createdMs,
    total: rows[0]?.total ?? 0,
    rows: await incidentRows(sql, rows),
  };
}
