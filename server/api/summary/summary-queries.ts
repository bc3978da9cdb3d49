import type { Suppression } from '@/common/alerting/engine/suppression';
import type { IncidentRow } from '@/common/alerting/incident';
import { checkOf } from '@/common/alerting/problem-sources';
import type { CheckState } from '@/common/base/check-state';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import {
  INCIDENT_COLUMNS,
  incidentRows,
  type StoredRow,
} from '@/server/alerting/incidents/incident-row';
import type { Sql } from '@/server/db/database';
import { OPEN_PROBLEMS } from '@/server/fleet/nodes/handling-queries';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';

const ALERTS_MAX = 200;

interface OpenAlerts {
  readonly state: CheckState;
  readonly isAcknowledged: boolean;
  readonly hold: Suppression | null;
  readonly count: number;
}

export async function countOpenAlerts(sql: Sql): Promise<readonly OpenAlerts[]> {
  const { rows } = await sql.query<OpenAlerts>(
    `SELECT severity AS state, standing = 'acknowledged' AS "isAcknowledged",
       CASE WHEN standing = 'held' THEN hold END AS hold, count(*)::int4 AS count
     FROM "AlertIncident" WHERE "closedAt" IS NULL GROUP BY 1, 2, 3`,
  );
  return rows;
}

/**
 * Open alerts with a problem that is not shown as a node, a reporting node's check or one of the
 * listed keys.
 */
export async function findOtherAlerts(
  sql: Sql,
  listed: readonly string[],
  nowMs: number,
): Promise<IncidentRow[]> {
  const { rows } = await sql.query<StoredRow>(
    `SELECT ${INCIDENT_COLUMNS} FROM "AlertIncident" incident WHERE id IN (
       SELECT "incidentId" FROM ${OPEN_PROBLEMS} problem
       WHERE kind = 'external' AND key <> ALL($2::text[]) OR kind = 'check' AND handling IS NULL
         AND "nodeId" IN (SELECT id FROM "Node" WHERE NOT ${isLiveSql({ staleBefore: '$1' })}))
     ORDER BY standing <> 'needs-you', rank, id DESC LIMIT ${ALERTS_MAX}`,
    [new Date(nowMs - STALE_AFTER_MS), listed],
  );
  return incidentRows(sql, rows);
}

/** The keys of the channels whose failure has an open alert. */
export async function findAlertedChannels(sql: Sql): Promise<string[]> {
  const { rows } = await sql.query<{ key: string }>(
    `SELECT key FROM ${OPEN_PROBLEMS} problem WHERE starts_with("check", $1)`,
    [checkOf('channel')],
  );
  return rows.map(({ key }) => key);
}

/** Omits the sentences that an open alert repeats. */
export async function withoutAlerted(sql: Sql, texts: readonly string[]): Promise<string[]> {
  const { rows } = await sql.query<{ text: string }>(
    `SELECT text FROM unnest($1::text[]) AS text WHERE NOT EXISTS (
       SELECT FROM ${OPEN_PROBLEMS} problem WHERE condition ->> 'text' = text)`,
    [texts],
  );
  return rows.map(({ text }) => text);
}
