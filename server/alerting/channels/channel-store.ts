import { type ChannelTerms, channelTerms } from '@/common/alerting/alert-route';
import type { Sql } from '@/server/db/database';

/** A channel row, with encrypted settings. */
export interface StoredChannel {
  readonly id: string;
  readonly name: string;
  readonly kind: string;
  readonly sealed: Uint8Array;
  readonly terms: ChannelTerms;
  readonly isOn: boolean;
  /** Recent send times, for the hourly limit. */
  readonly sentMs: readonly number[];
  readonly deliveredMs: number | null;
  readonly trouble: { readonly sinceMs: number; readonly reason: string } | null;
}

interface Row {
  readonly id: string;
  readonly name: string;
  readonly kind: string;
  readonly sealed: Uint8Array;
  readonly terms: unknown;
  readonly isOn: boolean;
  readonly sent: readonly number[];
  readonly deliveredAt: Date | null;
  readonly troubleAt: Date | null;
  readonly trouble: string;
}

const COLUMNS = 'id, name, kind, sealed, terms, "isOn", sent, "deliveredAt", "troubleAt", trouble';

/** Sorted by name. */
export async function listChannels(sql: Sql): Promise<readonly StoredChannel[]> {
  const { rows } = await sql.query<Row>(`SELECT ${COLUMNS} FROM "AlertChannel" ORDER BY name`);
  return rows.map(channelOf);
}

export async function findChannel(sql: Sql, id: string): Promise<StoredChannel | undefined> {
  const { rows } = await sql.query<Row>(`SELECT ${COLUMNS} FROM "AlertChannel" WHERE id = $1`, [
    id,
  ]);
  return rows.map(channelOf)[0];
}

/** Saves the name, destination and filters, preserving the delivery status. */
export async function saveChannel(
  sql: Sql,
  channel: Pick<StoredChannel, 'id' | 'name' | 'kind' | 'sealed' | 'terms' | 'isOn'>,
  nowMs: number,
): Promise<void> {
  const { id, name, kind, sealed, terms, isOn } = channel;
  await sql.query(
    `INSERT INTO "AlertChannel" (id, name, kind, sealed, terms, "isOn", "createdAt")
     VALUES ($1, $2, $3, $4, $5::jsonb, $6, $7)
     ON CONFLICT (id) DO UPDATE SET name = excluded.name, kind = excluded.kind,
       sealed = excluded.sealed, terms = excluded.terms, "isOn" = excluded."isOn"`,
    [id, name, kind, sealed, JSON.stringify(terms), isOn, new Date(nowMs)],
  );
}

export async function removeChannel(sql: Sql, id: string): Promise<void> {
  await sql.query('DELETE FROM "AlertChannel" WHERE id = $1', [id]);
}

/** Records a successful delivery. */
export async function recordDelivery(sql: Sql, id: string, nowMs: number): Promise<void> {
  await sql.query(
    `UPDATE "AlertChannel" SET "deliveredAt" = $2, "troubleAt" = NULL, trouble = '' WHERE id = $1`,
    [id, new Date(nowMs)],
  );
}

/** A delivery to a former destination says nothing about the new one. */
export async function forgetDelivery(sql: Sql, id: string): Promise<void> {
  await sql.query('UPDATE "AlertChannel" SET "deliveredAt" = NULL WHERE id = $1', [id]);
}

/** Records a failure, preserving the time at which failures began. */
export async function recordDeliveryFailure(
  sql: Sql,
  id: string,
  { reason, nowMs }: { readonly reason: string; readonly nowMs: number },
): Promise<void> {
  await sql.query(
    `UPDATE "AlertChannel" SET "troubleAt" = coalesce("troubleAt", $2), trouble = $3 WHERE id = $1`,
    [id, new Date(nowMs), reason],
  );
}

function channelOf({ terms, sent, deliveredAt, troubleAt, trouble, ...row }: Row): StoredChannel {
  return {
    ...row,
    // Unreadable terms fall back to the defaults.
    terms: channelTerms.safeParse(terms).data ?? channelTerms.parse({}),
    sentMs: sent,
    deliveredMs: deliveredAt?.getTime() ?? null,
    trouble: troubleAt === null ? null : { sinceMs: troubleAt.getTime(), reason: trouble },
  };
}

/** A write that changes nothing, and waits for no other transaction. */
export async function touchChannel(sql: Sql): Promise<void> {
  await sql.query(
    `UPDATE "AlertChannel" SET "isOn" = "isOn"
     WHERE id = (SELECT id FROM "AlertChannel" LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED)`,
  );
}
