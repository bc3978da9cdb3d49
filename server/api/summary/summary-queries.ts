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

export interface OpenAlerts {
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

/** An open problem that is not shown as a node or as a reporting node's check. */
export interface OtherProblem {
  readonly incidentId: bigint;
  /** Null for the checks of an alert, which are one row. */
  readonly key: string | null;
}

export async function findOtherProblems(sql: Sql, nowMs: number): Promise<readonly OtherProblem[]> {
  const { rows } = await sql.query<OtherProblem>(
    `SELECT DISTINCT "incidentId", CASE WHEN kind = 'external' THEN key END AS key
     FROM ${OPEN_PROBLEMS} problem WHERE kind = 'external' OR kind = 'check' AND handling IS NULL
       AND "nodeId" IN (SELECT id FROM "Node" WHERE NOT ${isLiveSql({ staleBefore: '$1' })})`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows;
}

/** The open alerts of those problems whose key is not listed. */
export async function findOtherAlerts(
  sql: Sql,
  problems: readonly OtherProblem[],
  listed: readonly string[],
): Promise<IncidentRow[]> {
  const omitted = new Set<string | null>(listed);
  const ids = problems.filter(({ key }) => !omitted.has(key)).map(({ incidentId }) => incidentId);
  if (ids.length === 0) return [];
  const { rows } = await sql.query<StoredRow>(
    `SELECT ${INCIDENT_COLUMNS} FROM "AlertIncident" incident
     WHERE id = ANY($1::int8[]) AND "closedAt" IS NULL
     ORDER BY standing <> 'needs-you', rank, id DESC LIMIT ${ALERTS_MAX}`,
    [[...new Set(ids)]],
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
  if (texts.length === 0) return [];
  const { rows } = await sql.query<{ text: string }>(
    `SELECT text FROM unnest($1::text[]) AS text WHERE NOT EXISTS (
       SELECT FROM ${OPEN_PROBLEMS} problem WHERE condition ->> 'text' = text)`,
    [texts],
  );
  return rows.map(({ text }) => text);
}
