import { HANDLING_OF_HOLD } from '@/common/alerting/handling';
import { rankOf } from '@/common/base/check-counts';
import { type CheckState, isProblem } from '@/common/base/check-state';
import type { Handling } from '@/common/base/health';
import type { Sql } from '@/server/db/database';

const HOLD_CASES = Object.entries(HANDLING_OF_HOLD)
  .map(([by, handling]) => `WHEN '${by}' THEN '${handling}'`)
  .join(' ');

/** The problems of open alerts. A child stays unreachable when its parent's alert is acknowledged. */
export const OPEN_PROBLEMS = `(
  SELECT member.*, member.condition ->> 'kind' AS kind,
    CASE WHEN incident.ack IS NOT NULL AND member.hold ->> 'by' IS DISTINCT FROM 'unreachable'
      THEN 'acknowledged'
      ELSE CASE coalesce(member.hold ->> 'kind', member.hold ->> 'by') ${HOLD_CASES} END
    END AS handling
  FROM "AlertIncident" incident JOIN "AlertMember" member ON member."incidentId" = incident.id
  WHERE incident."closedAt" IS NULL AND member.severity <> 'ok')`;

/** A JSON path into a check's `items`. */
export const FAILING_ITEMS = `'$[*] ? (@.state != "ok" && @.state != "pending")'`;

/**
 * Failing checks that have a handled alert for each failing item, and have not worsened since.
 * Statistics lag behind an outage, so the join is written to allow only index lookups.
 */
export const HANDLED_CHECKS = `(
  SELECT "nodeId", "check", own.state, alerted.handling
  FROM (
    SELECT "nodeId", "check", min(rank) AS rank, min(handling) AS handling,
      sum(greatest(1, jsonb_array_length(condition -> 'continuedItems'))) AS items
    FROM ${OPEN_PROBLEMS} problem WHERE kind = 'check'
    GROUP BY 1, 2 HAVING count(handling) = count(*)
  ) alerted, LATERAL (SELECT state, rank, applies, items FROM "NodeCheck"
    WHERE "nodeId" = alerted."nodeId" AND "check" = alerted."check" LIMIT 1) own
  WHERE own.applies AND own.rank BETWEEN alerted.rank AND ${rankOf('stale')}
    AND alerted.items >= (SELECT count(*) FROM jsonb_path_query(own.items, ${FAILING_ITEMS})))`;

/** @param keys of the problems of one monitor or rule, which all have to be handled */
type HandlingOf = (keys: readonly string[], state: CheckState) => Handling | null;

export async function findHandling(sql: Sql): Promise<HandlingOf> {
  const { rows } = await sql.query<{ key: string; rank: number; handling: Handling }>(
    `SELECT key, rank, handling FROM ${OPEN_PROBLEMS} problem
     WHERE kind = 'external' AND handling IS NOT NULL`,
  );
  const handled = new Map(rows.map((row) => [row.key, row]));
  return (keys, state) => {
    if (!isProblem(state) || !keys.every((key) => handled.has(key))) return null;
    const own = keys.flatMap((key) => handled.get(key) ?? []);
    return own.find(({ rank }) => rank <= rankOf(state))?.handling ?? null;
  };
}

/** @returns the name of the failed parent, by the alert key of each unreachable subject */
export async function findUnreachable(sql: Sql): Promise<ReadonlyMap<string, string>> {
  const { rows } = await sql.query<{ key: string; parent: string }>(
    `SELECT key, hold ->> 'parent' AS parent FROM ${OPEN_PROBLEMS} problem
     WHERE hold ->> 'by' = 'unreachable'`,
  );
  return new Map(rows.map(({ key, parent }) => [key, parent]));
}
