import { DAY_MS } from '@/common/base/duration';
import { COMPLIANCE_STATES, type ComplianceState } from '@/common/compliance/compliance';
import type { RuleHistoryRow } from '@/common/compliance/compliance-view';
import type { ReportedRuleEvent } from '@/common/compliance/reported-rules';
import type { Database, Sql, SqlValue } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';

export const RULE_EVENTS_RETENTION_MS = 90 * DAY_MS;

/** Rows per statement, to limit how long the connection is held. */
const ROWS_AT_ONCE = 2_000;

export interface ReportedRuleEvents {
  readonly nodeId: string;
  readonly events: readonly ReportedRuleEvent[];
}

export async function addRuleEvents(
  sql: Sql,
  ...reported: readonly ReportedRuleEvents[]
): Promise<void> {
  const rows = reported.flatMap(({ nodeId, events }) =>
    events.map(({ atMs, ...event }) => ({ ...event, nodeId, at: new Date(atMs) })),
  );
  if (rows.length === 0) return;
  await sql.query(
    `INSERT INTO "RuleEvent" ("nodeId", rules, rule, at, "from", "to", text, changes)
     SELECT "nodeId", rules, rule, at, "from", "to", text, changes
     FROM jsonb_to_recordset($1::jsonb) AS reported("nodeId" text, rules text, rule text,
       at timestamptz, "from" text, "to" text, text text, changes text[])`,
    [JSON.stringify(rows)],
  );
}

export interface RuleHistoryQuery {
  readonly rules?: string | undefined;
  readonly rule?: string | undefined;
  readonly nodeId?: string | undefined;
  /** The last ID of the previous page. */
  readonly before?: string | undefined;
  readonly limit: number;
}

type Row = Omit<RuleHistoryRow, 'id' | 'atMs'> & { readonly id: bigint; readonly at: Date };

/** Rule events, newest first. */
export async function findRuleEvents(
  sql: Sql,
  { before, limit, ...wanted }: RuleHistoryQuery,
): Promise<RuleHistoryRow[]> {
  const values: SqlValue[] = [limit];
  const conditions = Object.entries(wanted).flatMap(([column, value]) =>
    value === undefined ? [] : [`event."${column}" = $${values.push(value)}`],
  );
  if (before !== undefined) {
    const place = `SELECT at, id FROM "RuleEvent" WHERE id = $${values.push(BigInt(before))}`;
    conditions.push(`(event.at, event.id) < (${place})`);
  }
  const { rows } = await sql.query<Row>(
    `SELECT event.*, node.name AS "nodeName"
     FROM "RuleEvent" event JOIN "Node" node ON node.id = event."nodeId"
     WHERE ${['TRUE', ...conditions].join(' AND ')}
     ORDER BY event.at DESC, event.id DESC LIMIT $1`,
    values,
  );
  return rows.map(({ id, at, from, to, ...row }) => {
    return { ...row, from: stateOf(from), to: stateOf(to), id: String(id), atMs: at.getTime() };
  });
}

function stateOf(stored: string): ComplianceState {
  return COMPLIANCE_STATES.find((state) => state === stored) ?? 'unknown';
}

/** Deletes expired rule events. */
export async function expireRuleEvents(database: Database, beforeMs: number): Promise<void> {
  for (;;) {
    const { affected } = await database.query(
      `DELETE FROM "RuleEvent" WHERE id IN (
         SELECT id FROM "RuleEvent"
         WHERE at < $1 AND NOT ${isRetained('at', RULE_EVENTS_RETENTION_MS)}
         ORDER BY at LIMIT $2)`,
      [new Date(beforeMs), ROWS_AT_ONCE],
    );
    if (affected < ROWS_AT_ONCE) return;
  }
}
