import { DAY_MS } from '@/common/base/duration';
import {
  type ComplianceGrouping,
  type DayScore,
  NO_RULES,
  RESULTS_VALID_MS,
  type ResultFilter,
  RULE_STATUSES,
  type RuleCounts,
  SCORE_DAYS,
  scoreOf,
} from '@/common/compliance/compliance-view';
import type { Sql } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';
import { FILTERED_STATUS_SQL, filterValues } from './rule-status-sql';

/** Allows a year-over-year comparison. */
const RETENTION_DAYS = 400;

type By = 'all' | ComplianceGrouping;

/** The grouping expressions for rule rows. */
const KEYS: Readonly<Record<By, string>> = {
  all: `''`,
  pack: `split_part(rules, '.', 1)`,
  group: 'unnest("memberOf")',
  zone: `coalesce(nullif(zone, ''), 'default')`,
};

/** `$1` and `$2` of `RULE_STATUS_SQL`. */
export function timesOf(nowMs: number): readonly [Date, Date] {
  return [new Date(nowMs - RESULTS_VALID_MS), new Date(nowMs)];
}

/** Counts rules by status within each grouping key. */
export async function countRules(
  sql: Sql,
  by: By,
  nowMs: number,
  filter: ResultFilter,
): Promise<ReadonlyMap<string, RuleCounts>> {
  const { rows } = await sql.query<{ key: string; standing: string; count: number }>(
    `SELECT ${KEYS[by]} AS key, standing, count(*)::int4 AS count
     FROM ${FILTERED_STATUS_SQL} GROUP BY 1, 2`,
    [...timesOf(nowMs), ...filterValues(filter)],
  );
  return addedUp(rows, ({ key }) => key);
}

export function addedUp<Row extends { readonly standing: string; readonly count: number }>(
  rows: readonly Row[],
  keyOf: (row: Row) => string,
): ReadonlyMap<string, RuleCounts> {
  const counts = new Map<string, RuleCounts>();
  for (const row of rows) {
    const status = RULE_STATUSES.find((one) => one === row.standing) ?? 'unknown';
    const before = counts.get(keyOf(row)) ?? NO_RULES;
    counts.set(keyOf(row), { ...before, [status]: before[status] + row.count });
  }
  return counts;
}

/** Records today's compliance scores, without generators. The last value of a day wins. */
export async function recordScores(sql: Sql, nowMs: number): Promise<void> {
  const day = Math.floor(nowMs / DAY_MS);
  const rows: object[] = [];
  for (const by of Object.keys(KEYS) as By[]) {
    for (const [key, counts] of await countRules(sql, by, nowMs, { rulesOnly: true })) {
      const score = scoreOf(counts);
      if (score.counted > 0) rows.push({ by, key, day, ...score });
    }
  }
  await sql.query(
    `INSERT INTO "ComplianceDay" (by, key, day, kept, counted)
     SELECT by, key, day, kept, counted
     FROM jsonb_to_recordset($1::jsonb) AS reported(by text, key text, day int4, kept int4, counted int4)
     ON CONFLICT (by, key, day) DO UPDATE SET kept = excluded.kept, counted = excluded.counted`,
    [JSON.stringify(rows)],
  );
}

export async function expireScores(sql: Sql, nowMs: number): Promise<void> {
  const day = Math.floor(nowMs / DAY_MS);
  const isKept = isRetained('to_timestamp(day * 86400.0)', (RETENTION_DAYS + 1) * DAY_MS);
  await sql.query(`DELETE FROM "ComplianceDay" WHERE day < $1 AND NOT ${isKept}`, [
    day - RETENTION_DAYS,
  ]);
}

/** Scores by key, oldest first. */
export async function findScores(
  sql: Sql,
  by: By,
  nowMs: number,
): Promise<ReadonlyMap<string, readonly DayScore[]>> {
  const { rows } = await sql.query<DayScore & { key: string }>(
    'SELECT key, day, kept, counted FROM "ComplianceDay" WHERE by = $1 AND day > $2 ORDER BY day',
    [by, Math.floor(nowMs / DAY_MS) - SCORE_DAYS],
  );
  const found = new Map<string, DayScore[]>();
  for (const { key, ...score } of rows) found.set(key, [...(found.get(key) ?? []), score]);
  return found;
}
