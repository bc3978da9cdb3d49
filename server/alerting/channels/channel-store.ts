import { type ChannelTerms, channelTerms } from '@/common/alerting/alert-route';
import type { Sql } from '@/server/db/database';
import type { AlertChannelModel } from '@/server/db/generated/models';
import { fromJson, toJson } from '@/server/db/json-column';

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

type Row = Omit<AlertChannelModel, 'createdAt'>;

/** Sorted by name. */
export async function listChannels(sql: Sql): Promise<readonly StoredChannel[]> {
  const { rows } = await sql.query<Row>(
    `SELECT id, name, kind, sealed, terms, "isOn", sent, "deliveredAt", "troubleAt", trouble
     FROM "AlertChannel" ORDER BY name`,
  );
  return rows.map(channelOf);
}

export async function findChannel(sql: Sql, id: string): Promise<StoredChannel | undefined> {
  const row = await sql.prisma.alertChannel.findUnique({
    where: { id },
    omit: { createdAt: true },
  });
  return row === null ? undefined : channelOf(row);
}

/** Saves the name, destination and filters, preserving the delivery status. */
export async function saveChannel(
  sql: Sql,
  channel: Pick<StoredChannel, 'id' | 'name' | 'kind' | 'sealed' | 'terms' | 'isOn'>,
  nowMs: number,
): Promise<void> {
  const { id, name, kind, sealed, terms, isOn } = channel;
  const update = { name, kind, sealed: new Uint8Array(sealed), terms: toJson(terms), isOn };
  const create = { id, ...update, createdAt: new Date(nowMs) };
  await sql.prisma.alertChannel.upsert({ where: { id }, create, update });
}

export async function removeChannel(sql: Sql, id: string): Promise<void> {
  await sql.prisma.alertChannel.deleteMany({ where: { id } });
}

/** Records a successful delivery. */
export async function recordDelivery(sql: Sql, id: string, nowMs: number): Promise<void> {
  const data = { deliveredAt: new Date(nowMs), troubleAt: null, trouble: '' };
  await sql.prisma.alertChannel.updateMany({ where: { id }, data });
}

/** A delivery to a former destination says nothing about the new one. */
export async function forgetDelivery(sql: Sql, id: string): Promise<void> {
  await sql.prisma.alertChannel.updateMany({ where: { id }, data: { deliveredAt: null } });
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
    sentMs: fromJson(sent),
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
