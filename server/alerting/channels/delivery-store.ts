import type { AlertMessage, MessageKind } from '@/common/alerting/alert-message';
import type { OutgoingMessage } from '@/common/alerting/engine/alert-effects';
import type { NotifiedIncident } from '@/common/alerting/engine/notified';
import type { DeliveryRow, DeliveryState } from '@/common/alerting/incident';
import type { Sql } from '@/server/db/database';
import type { AlertDeliveryModel } from '@/server/db/generated/models';

/** A queued notification. */
export interface QueuedDelivery {
  readonly id: bigint;
  readonly message: AlertMessage;
  readonly createdMs: number;
  readonly attempts: number;
  /** The time of the next regular attempt. */
  readonly dueMs: number;
  /** Null before the first failure. */
  readonly lastFailure: LastFailure | null;
}

/** Stored in the queued message, so that it survives a restart and a failover. */
export interface LastFailure {
  readonly startedMs: number;
  /** The earliest retry that a new alert may cause. */
  readonly earliestMs: number;
}

/** The batch limit per channel, larger than the backlog of a day-long network outage. */
const WAITING_MAX = 500;

/** Enqueues notifications, ignoring duplicates. */
export async function addDeliveries(
  sql: Sql,
  messages: readonly OutgoingMessage[],
  names: ReadonlyMap<string, string>,
): Promise<void> {
  for (const { channelId, message } of messages) {
    const at = new Date(message.createdMs);
    await sql.query(
      `INSERT INTO "AlertDelivery" ("messageId", "channelId", "channelName", kind, title,
         "incidentIds", message, "createdAt", state, at)
       VALUES ($1, $2, $3, $4, $5, $6::int8[], $7::jsonb, $8, 'waiting', $8)
       ON CONFLICT ("messageId", "channelId") DO NOTHING`,
      [
        message.id,
        channelId,
        names.get(channelId) ?? channelId,
        message.kind,
        titleOf(message),
        incidentIdsOf(message),
        JSON.stringify(message),
        at,
      ],
    );
  }
}

function incidentIdsOf({ incidents }: AlertMessage): bigint[] {
  return incidents.flatMap(({ id }) => (/^\d+$/.test(id) ? [BigInt(id)] : []));
}

/** A notification that an agent sent while the server was unreachable. */
export interface AgentDelivery {
  readonly notified: NotifiedIncident;
  readonly channelName: string;
  readonly title: string;
  readonly nodeName: string;
}

/** Records an agent's latest notification about an incident. Its text is not known. */
export async function addAgentDelivery(
  sql: Sql,
  { notified, channelName, title, nodeName }: AgentDelivery,
): Promise<void> {
  const { incidentId, channelId, messages, lastMs, subjects, isUndelivered } = notified;
  const isOver = Object.values(subjects).every(({ severity }) => severity === 'ok');
  const firing = messages === 1 ? 'problem' : 'update';
  await sql.query(
    `INSERT INTO "AlertDelivery" ("messageId", "channelId", "channelName", kind, title,
       "incidentIds", message, "createdAt", state, at, response)
     VALUES ($1, $2, $3, $4, $5, ARRAY[$6::int8], '{}', $7, $8, $7, $9)
     ON CONFLICT ("messageId", "channelId") DO NOTHING`,
    [
      `agent ${incidentId} ${messages}`,
      channelId,
      channelName,
      isOver ? 'recovery' : firing,
      title,
      BigInt(incidentId),
      new Date(lastMs),
      isUndelivered ? 'refused' : 'delivered',
      `${isUndelivered ? 'rejected when sent' : 'sent'} by ${nodeName} while the server was unavailable`,
    ],
  );
}

/** Whether a message that was queued before an agent's notification arrives after it. */
export async function isOvertaken(
  sql: Sql,
  { incidentId, channelId, lastMs }: NotifiedIncident,
): Promise<boolean> {
  const { rows } = await sql.query(
    `SELECT FROM "AlertDelivery" WHERE "incidentIds" @> ARRAY[$1::int8] AND "channelId" = $2
       AND "createdAt" < $3 AND (state = 'waiting' OR state = 'delivered' AND at > $3) LIMIT 1`,
    [BigInt(incidentId), channelId, new Date(lastMs)],
  );
  return rows.length > 0;
}

/** The list title, such as `linux.disks is critical on db-1, and 2 more`. */
function titleOf({ incidents, leftOut }: AlertMessage): string {
  const [first] = incidents;
  const more = incidents.length - 1 + leftOut;
  return `${first?.title ?? 'a test'}${more > 0 ? `, and ${more} more` : ''}`;
}

/** The queue length of each channel. */
export async function countQueued(sql: Sql): Promise<ReadonlyMap<string, number>> {
  const { rows } = await sql.query<{ channelId: string; waiting: number }>(
    `SELECT "channelId", count(*)::int4 AS waiting FROM "AlertDelivery"
     WHERE state = 'waiting' GROUP BY 1`,
  );
  return new Map(rows.map(({ channelId, waiting }) => [channelId, waiting]));
}

/** The number of alerts in each channel's queue. */
export async function countQueuedAlerts(sql: Sql): Promise<ReadonlyMap<string, number>> {
  const { rows } = await sql.query<{ channelId: string; alerts: number }>(
    `SELECT "channelId", count(DISTINCT alert)::int4 AS alerts
     FROM "AlertDelivery", unnest("incidentIds") alert WHERE state = 'waiting' GROUP BY 1`,
  );
  return new Map(rows.map(({ channelId, alerts }) => [channelId, alerts]));
}

type QueuedRow = Pick<AlertDeliveryModel, 'id' | 'createdAt' | 'attempts' | 'at'> &
  Pick<QueuedDelivery, 'message' | 'lastFailure'>;

/** In creation order. */
export async function findQueued(sql: Sql, channelId: string): Promise<readonly QueuedDelivery[]> {
  const { rows } = await sql.query<QueuedRow>(
    `SELECT id, message - 'lastFailure' AS message, message->'lastFailure' AS "lastFailure",
       "createdAt", attempts, at FROM "AlertDelivery"
     WHERE state = 'waiting' AND "channelId" = $1 ORDER BY id LIMIT ${WAITING_MAX}`,
    [channelId],
  );
  return rows.map(({ createdAt, at, message, ...row }) => {
    const times = { createdMs: createdAt.getTime(), dueMs: at.getTime() };
    return { ...row, message: asNow(message), ...times };
  });
}

/** Upgrades messages queued by an earlier version, which stored fewer node details. */
function asNow(message: AlertMessage): AlertMessage {
  const unsaid = { nodeId: null, zone: '', groups: [] };
  const incidents = message.incidents.map((incident) => {
    return { ...incident, changes: incident.changes.map((one) => ({ ...unsaid, ...one })) };
  });
  return { ...message, incidents };
}

/**
 * Starts a delivery attempt.
 * @returns false if the notification is no longer queued
 */
export async function beginAttempt(sql: Sql, id: bigint): Promise<boolean> {
  const [where, data] = [{ id, state: 'waiting' }, { attempts: { increment: 1 } }];
  return (await sql.prisma.alertDelivery.updateMany({ where, data })).count === 1;
}

interface AttemptEnd {
  readonly state: DeliveryState;
  readonly response: string;
  /** The retry time, or the completion time. */
  readonly atMs: number;
  readonly lastFailure?: LastFailure;
}

/** Records an attempt's result. */
export async function endAttempt(
  sql: Sql,
  id: bigint,
  { state, response, atMs, lastFailure }: AttemptEnd,
): Promise<void> {
  await sql.query(
    `UPDATE "AlertDelivery" SET state = $2, response = $3, at = $4, message = message || $5::jsonb
     WHERE id = $1 AND state = 'waiting'`,
    [id, state, response, new Date(atMs), JSON.stringify({ lastFailure })],
  );
}

/** Replaces several queued notifications with one. */
export async function mergeQueued(
  sql: Sql,
  merged: { readonly ids: readonly bigint[]; readonly into: bigint; readonly nowMs: number },
  message: AlertMessage,
): Promise<void> {
  await sql.query(
    `UPDATE "AlertDelivery" SET state = 'merged', at = $3, response = 'merged into a later message'
     WHERE id = ANY($1::int8[]) AND id <> $2`,
    [merged.ids, merged.into, new Date(merged.nowMs)],
  );
  await sql.query(
    `UPDATE "AlertDelivery" SET message = $2::jsonb, title = $3, kind = $4,
       "incidentIds" = $6::int8[],
       attempts = (SELECT max(attempts) FROM "AlertDelivery" WHERE id = ANY($5::int8[]))
     WHERE id = $1`,
    [
      merged.into,
      JSON.stringify(message),
      titleOf(message),
      message.kind,
      merged.ids,
      incidentIdsOf(message),
    ],
  );
}

interface Dropped {
  readonly reason: string;
  readonly nowMs: number;
  /** Only notifications queued before this time. Defaults to all. */
  readonly beforeMs?: number;
}

/** Drops a channel's undeliverable notifications. */
export async function dropQueued(
  sql: Sql,
  channelId: string,
  { reason, nowMs, beforeMs = nowMs }: Dropped,
): Promise<void> {
  await sql.prisma.alertDelivery.updateMany({
    where: { channelId, state: 'waiting', createdAt: { lte: new Date(beforeMs) } },
    data: { state: 'refused', at: new Date(nowMs), response: reason },
  });
}

/** Retries a channel's queued messages immediately after it is fixed. */
export async function retryQueuedNow(sql: Sql, channelId: string, nowMs: number): Promise<void> {
  const where = { channelId, state: 'waiting' };
  await sql.prisma.alertDelivery.updateMany({ where, data: { at: new Date(nowMs) } });
}

const OF_INCIDENT_MAX = 200;
const OF_CHANNEL_MAX = 50;

interface StoredDelivery extends Omit<AlertDeliveryModel, 'messageId' | 'incidentIds' | 'message'> {
  readonly kind: MessageKind;
  readonly state: DeliveryState;
}

/** An incident's deliveries, newest first. */
export function deliveriesOfIncident(sql: Sql, id: bigint): Promise<readonly DeliveryRow[]> {
  return findDeliveries(sql, `"incidentIds" @> ARRAY[$1::int8]`, id, OF_INCIDENT_MAX);
}

/** A channel's recent deliveries, newest first. */
export function deliveriesOfChannel(sql: Sql, channelId: string): Promise<readonly DeliveryRow[]> {
  return findDeliveries(sql, '"channelId" = $1', channelId, OF_CHANNEL_MAX);
}

async function findDeliveries(
  sql: Sql,
  condition: string,
  value: bigint | string,
  limit: number,
): Promise<readonly DeliveryRow[]> {
  const { rows } = await sql.query<StoredDelivery>(
    // A queued message waits for those ahead of it.
    `SELECT id, "channelId", "channelName", kind, title, "createdAt", state, attempts, response,
       CASE WHEN state <> 'waiting' THEN at ELSE (
         SELECT max(ahead.at) FROM "AlertDelivery" ahead
         WHERE ahead.state = 'waiting' AND ahead."channelId" = own."channelId" AND ahead.id <= own.id
       ) END AS at
     FROM "AlertDelivery" own WHERE ${condition} ORDER BY id DESC LIMIT ${limit}`,
    [value],
  );
  return rows.map(({ id, createdAt, at, ...row }) => {
    return { ...row, id: String(id), createdMs: createdAt.getTime(), atMs: at.getTime() };
  });
}
