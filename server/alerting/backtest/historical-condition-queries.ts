import { type AlertSubject, type Condition, severityOfCheck } from '@/common/alerting/alert';
import type { CheckSpan } from '@/common/monitoring/check-span';
import type { CheckRow } from '@/common/monitoring/check-view';
import type { Sql } from '@/server/db/database';
import { findSpans } from '@/server/monitoring/checks/check-history-queries';

/** The history of one check on one node. */
export interface BacktestSubject {
  readonly subject: AlertSubject;
  /** Each change, oldest first. */
  readonly conditions: readonly Condition[];
}

interface Turn {
  readonly nodeId: string;
  readonly at: Date;
  readonly kind: string;
}

/**
 * A check's recorded conditions. Unknown states neither start nor end a problem.
 * @param rows of one check
 * @param subjectOf undefined for a removed node
 */
export async function findHistoricalConditions(
  sql: Sql,
  rows: readonly CheckRow[],
  subjectOf: (nodeId: string) => AlertSubject | undefined,
  sinceMs: number,
): Promise<readonly BacktestSubject[]> {
  const spans = await findSpans(sql, rows, sinceMs);
  const { rows: turns } = await sql.query<Turn>(
    `SELECT "nodeId", at, kind FROM "CheckEvent"
     WHERE "nodeId" = ANY($1::text[]) AND "check" = $2 AND item = '' AND at >= $3 AND kind <> 'state'
     ORDER BY at, id`,
    [rows.map(({ nodeId }) => nodeId), rows[0]?.check ?? '', new Date(sinceMs)],
  );
  const byNode = new Map<string, Turn[]>(rows.map(({ nodeId }) => [nodeId, []]));
  for (const turn of turns) byNode.get(turn.nodeId)?.push(turn);
  return rows.flatMap(({ nodeId }, at) => {
    const subject = subjectOf(nodeId);
    if (subject === undefined) return [];
    const conditions = conditionsOf(subject, spans[at] ?? [], byNode.get(nodeId) ?? []);
    return [{ subject, conditions }];
  });
}

function conditionsOf(
  subject: AlertSubject,
  spans: readonly CheckSpan[],
  turns: readonly Turn[],
): readonly Condition[] {
  const known = spans.filter(({ state }) => state !== 'unknown' && state !== 'stale');
  const changes: readonly (Pick<Condition, 'sinceMs'> & Partial<Condition>)[] = [
    ...known.map(({ fromMs, state }) => ({ sinceMs: fromMs, severity: severityOfCheck(state) })),
    ...turns.map(({ at, kind }) => {
      return { sinceMs: at.getTime(), isFlapping: kind === 'flapping-started' };
    }),
  ];
  const conditions: Condition[] = [];
  let now: Condition = { ...subject, severity: 'ok', isFlapping: false, sinceMs: 0, text: '' };
  for (const change of changes.toSorted((one, other) => one.sinceMs - other.sinceMs)) {
    const next = { ...now, ...change };
    if (next.severity === now.severity && next.isFlapping === now.isFlapping) continue;
    conditions.push(next);
    now = next;
  }
  return conditions;
}
