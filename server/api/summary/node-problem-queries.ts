import type { Severity } from '@/common/alerting/alert';
import { type Suppression, suppressionText } from '@/common/alerting/engine/suppression';
import type { ChannelNotification } from '@/common/alerting/incident';
import { notificationText } from '@/common/alerting/notification-text';
import { DAY_MS } from '@/common/base/duration';
import type { Handling } from '@/common/base/health';
import type { AlertOfProblem } from '@/common/fleet/node';
import { findNotifications } from '@/server/alerting/incidents/notification-queries';
import { RULE_STATUS_SQL } from '@/server/compliance/rule-status-sql';
import { withTitles } from '@/server/compliance/rule-title-queries';
import { timesOf } from '@/server/compliance/score-store';
import type { Sql } from '@/server/db/database';
import { OPEN_PROBLEMS } from '@/server/fleet/nodes/handling-queries';
import { utcText } from '@/server/platform/utc-text';

/** A rule that was compliant within this time is newly failing. */
const NEW_MS = 7 * DAY_MS;

/** A problem of an open alert. */
export interface Alerted {
  readonly key: string;
  readonly kind: 'node' | 'check' | 'external';
  readonly nodeId: string;
  readonly check: string;
  readonly item: string | null;
  readonly state: Severity;
  readonly text: string;
  readonly sinceMs: number;
  /** For a node: only its agent has stopped, as opposed to the host. */
  readonly isAgentStopped: boolean;
  readonly handling: Handling | null;
  readonly alert: AlertOfProblem;
}

interface StoredProblem extends Omit<Alerted, 'alert'> {
  readonly incidentId: bigint;
  readonly hold: Suppression | null;
  /** The channels for which it was queued. */
  readonly channelIds: readonly string[];
}

/** The open problems that concern one of the nodes or have one of the keys, worst first. */
export async function findAlerted(
  sql: Sql,
  nodeIds: readonly string[],
  keys: readonly string[] = [],
): Promise<Alerted[]> {
  if (nodeIds.length + keys.length === 0) return [];
  const { rows } = await sql.query<StoredProblem>(
    `SELECT "incidentId", key, kind, "nodeId", "check", condition ->> 'item' AS item, handling, hold,
       severity AS state, coalesce(condition ->> 'title', condition ->> 'text') AS text,
       (condition ->> 'sinceMs')::float8 AS "sinceMs",
       condition @> '{"isAgentStopped": true}' AS "isAgentStopped",
       ARRAY(SELECT "channelId" FROM "AlertTold" told
         WHERE told."incidentId" = problem."incidentId" AND told.members ? problem.key) AS "channelIds"
     FROM ${OPEN_PROBLEMS} problem WHERE "nodeId" = ANY($1::text[]) OR key = ANY($2::text[])
     ORDER BY handling IS NOT NULL, rank, "incidentId" DESC`,
    [nodeIds, keys],
  );
  const sent = await findNotifications(sql, [...new Set(rows.map((row) => row.incidentId))]);
  return rows.map(({ incidentId, hold, channelIds, ...problem }) => {
    const id = String(incidentId);
    const own = (sent.get(id) ?? []).filter(({ channelId }) => channelIds.includes(channelId));
    return { ...problem, alert: alertOf(id, hold ? suppressionText(hold, utcText) : '', own) };
  });
}

/** @param held why notifications are suppressed; empty if they are not */
export function alertOf(
  id: string,
  held: string,
  notifications: readonly ChannelNotification[],
): AlertOfProblem {
  const undelivered = notifications.filter(({ state }) => state !== 'delivered');
  const notices = [held, ...undelivered.map(notificationText)];
  return {
    id,
    notified: notifications.flatMap((one) => (one.deliveredMs === null ? [] : one.channelName)),
    notice: notices.filter(Boolean).join('; '),
    isUndelivered: undelivered.some(({ state }) => state === 'failing' || state === 'dropped'),
  };
}

export interface FailingRule {
  readonly rules: string;
  readonly rule: string;
  readonly title?: string;
  /** When it stopped being compliant; null unless that was within the last week. */
  readonly sinceMs: number | null;
  readonly text: string | null;
}

/** A node's failing rules that are not waived. */
export async function findFailingRules(
  sql: Sql,
  nodeId: string,
  nowMs: number,
): Promise<FailingRule[]> {
  const events = `FROM "RuleEvent" event WHERE event."nodeId" = $3
    AND event.rules = standing_rules.rules AND event.rule = standing_rules.rule`;
  // An agent that starts reports each rule as a change from `pending`.
  const { rows } = await sql.query<FailingRule>(
    `SELECT rules, rule, (extract(epoch FROM failure.at) * 1000)::float8 AS "sinceMs", failure.text
     FROM ${RULE_STATUS_SQL} LEFT JOIN LATERAL (
       SELECT at, text ${events} AND "to" IN ('drifted', 'error') AND at >= (
         SELECT max(at) ${events} AND ARRAY["from", "to"] && '{compliant,fixed}')
       ORDER BY at LIMIT 1) failure ON failure.at >= $4
     WHERE "nodeId" = $3 AND standing IN ('drifted', 'error') ORDER BY rules, rule`,
    [...timesOf(nowMs), nodeId, new Date(nowMs - NEW_MS)],
  );
  return withTitles(sql, rows, nodeId);
}
