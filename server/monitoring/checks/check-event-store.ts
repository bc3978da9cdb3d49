import { DAY_MS } from '@/common/base/duration';
import type { Json } from '@/common/base/json';
import type { CheckHistoryEntry } from '@/common/monitoring/check-report';
import type { Database, Sql } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';

/** Retention of check events, about 200 bytes each. */
export const CHECK_EVENTS_RETENTION_MS = 90 * DAY_MS;

/** Rows per statement, to limit how long the connection is held. */
const ROWS_AT_ONCE = 2_000;

export interface ReportedCheckEvents {
  readonly nodeId: string;
  readonly events: readonly CheckHistoryEntry[];
}

/** Records check events in order, except attempts. */
export async function addCheckEvents(
  sql: Sql,
  reported: readonly ReportedCheckEvents[],
): Promise<void> {
  const rows = reported.flatMap(({ nodeId, events }) =>
    events.flatMap((one) => rowOf(nodeId, one)),
  );
  if (rows.length === 0) return;
  await sql.query(
    `INSERT INTO "CheckEvent" ("nodeId", "check", item, at, kind, "from", "to", output)
     SELECT "nodeId", "check", item, at, kind, "from", "to", output
     FROM ROWS FROM (jsonb_to_recordset($1::jsonb) AS ("nodeId" text, "check" text, item text, at timestamptz,
       kind text, "from" text, "to" text, output text))
       WITH ORDINALITY AS reported("nodeId", "check", item, at, kind, "from", "to", output, place)
     ORDER BY place`,
    [JSON.stringify(rows)],
  );
}

function rowOf(nodeId: string, event: CheckHistoryEntry): Json[] {
  if (event.kind === 'attempt') return [];
  const { check, item = '', kind, output } = event;
  const [from, to] = event.kind === 'state' ? [event.from, event.to] : ['', ''];
  return [{ nodeId, check, item, at: new Date(event.atMs).toISOString(), kind, from, to, output }];
}

/** Deletes expired check events. */
export async function expireCheckEvents(database: Database, beforeMs: number): Promise<void> {
  for (;;) {
    const { affected } = await database.query(
      `DELETE FROM "CheckEvent" WHERE id IN (
         SELECT id FROM "CheckEvent"
         WHERE at < $1 AND NOT ${isRetained('at', CHECK_EVENTS_RETENTION_MS)}
         ORDER BY at LIMIT $2)`,
      [new Date(beforeMs), ROWS_AT_ONCE],
    );
    if (affected < ROWS_AT_ONCE) return;
  }
}
