import type { IncidentLine } from '@/common/alerting/engine/alert-effects';
import { storable } from '@/common/base/text';
import type { Sql } from '@/server/db/database';

/** A new entry in an incident's history. */
export interface NewEvent {
  readonly incidentId: string;
  readonly atMs: number;
  readonly kind: IncidentLine['kind'] | 'note';
  /** A user name, or `server`. */
  readonly actor: string;
  readonly text: string;
}

export async function addEvents(sql: Sql, events: readonly NewEvent[]): Promise<void> {
  if (events.length === 0) return;
  await sql.query(
    `INSERT INTO "AlertEvent" ("incidentId", at, kind, actor, text)
     SELECT * FROM unnest($1::int8[], $2::timestamptz[], $3::text[], $4::text[], $5::text[])`,
    [
      events.map(({ incidentId }) => BigInt(incidentId)),
      events.map(({ atMs }) => new Date(atMs)),
      events.map(({ kind }) => kind),
      events.map(({ actor }) => actor),
      events.map(({ text }) => storable(text)),
    ],
  );
}
