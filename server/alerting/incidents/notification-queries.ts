import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { limitText, releaseMs } from '@/common/alerting/engine/hourly-limit';
import type { Withheld } from '@/common/alerting/engine/suppression';
import type { ChannelNotification, DeliveryState } from '@/common/alerting/incident';
import { grouped } from '@/common/base/grouped';
import type { Sql } from '@/server/db/database';
import { listChannels, type StoredChannel } from '../channels/channel-store';
import { findWithheld } from '../channels/withheld-queries';

/** What is stored about one incident and one channel. */
interface Stored {
  readonly incidentId: bigint;
  readonly channelId: string;
  /** When the engine last queued a message, or an agent sent one. */
  readonly lastAt: Date;
  /** When the incident closed, if the channel is still owed its recovery. */
  readonly owedAt: Date | null;
  readonly deliveredAt: Date | null;
  /** Of the latest message; null without a delivery record. */
  readonly state: DeliveryState | null;
  readonly response: string | null;
  readonly channelName: string | null;
}

/** A merged message has the fate of the next one that was not. A queued one counts as the latest. */
const STORED = `SELECT told."incidentId", told."channelId", told."lastAt",
    greatest(sent."deliveredAt", CASE WHEN latest.state = 'delivered' THEN latest.at END) AS "deliveredAt",
    latest.state, latest.response, latest."channelName",
    CASE WHEN jsonb_path_exists(told.members, '$.* ? (@.severity != "ok")')
      THEN incident."closedAt" END AS "owedAt"
  FROM "AlertTold" told JOIN "AlertIncident" incident ON incident.id = told."incidentId"
  LEFT JOIN (
    SELECT wanted.id AS "incidentId", one."channelId",
      coalesce(max(one.id) FILTER (WHERE one.state = 'waiting'), max(one.id)) AS "latestId",
      max(one.at) FILTER (WHERE one.state = 'delivered') AS "deliveredAt"
    FROM unnest($1::int8[]) wanted (id)
    JOIN "AlertDelivery" one ON one."incidentIds" @> ARRAY[wanted.id] GROUP BY 1, 2
  ) sent USING ("incidentId", "channelId")
  LEFT JOIN LATERAL (
    SELECT state, response, "channelName", at FROM "AlertDelivery" one
    WHERE one.id >= sent."latestId" AND one."channelId" = told."channelId" AND state <> 'merged'
    ORDER BY one.id LIMIT 1
  ) latest ON true
  WHERE told."incidentId" = ANY($1::int8[]) AND told.messages > 0`;

/** The delivery state of these incidents by their ID, in order of channel name. */
export async function findNotifications(
  sql: Sql,
  incidentIds: readonly bigint[],
): Promise<ReadonlyMap<string, readonly ChannelNotification[]>> {
  if (incidentIds.length === 0) return new Map();
  const [{ rows }, withheld, listed] = await Promise.all([
    sql.query<Stored>(STORED, [incidentIds]),
    findWithheld(sql, incidentIds),
    listChannels(sql),
  ]);
  const channels = new Map(listed.map((channel) => [channel.id, channel]));
  const found = new Map<string, readonly [incidentId: string, ChannelNotification]>();
  for (const row of rows) {
    const notification = notificationOf(row, channels.get(row.channelId));
    found.set(`${row.incidentId} ${row.channelId}`, [String(row.incidentId), notification]);
  }
  for (const { incidentId, ...limit } of withheld) {
    const key = `${incidentId} ${limit.channelId}`;
    const before = found.get(key)?.[1];
    const name = channels.get(limit.channelId)?.name;
    if (name === undefined || before?.state === 'failing') continue;
    found.set(key, [incidentId, withheldNotification(limit, name, before?.deliveredMs ?? null)]);
  }
  const sorted = [...found.values()].sort(([, one], [, other]) =>
    one.channelName.localeCompare(other.channelName),
  );
  return new Map(
    [...grouped(sorted, ([id]) => id)].map(([id, own]) => [id, own.map(([, one]) => one)]),
  );
}

/** Marks what was only queued, so that an agent does not show it as notified during an outage. */
export async function markUndelivered(sql: Sql, saved: SavedAlerts): Promise<SavedAlerts> {
  const found = await findNotifications(
    sql,
    saved.incidents.map(({ id }) => BigInt(id)),
  );
  const told = saved.told.map((one) => {
    const own = found.get(one.incidentId)?.find(({ channelId }) => channelId === one.channelId);
    return own?.deliveredMs === null ? { ...one, isUndelivered: true } : one;
  });
  return { ...saved, told };
}

export function withheldNotification(
  { channelId, hourlyMax, untilMs }: Withheld,
  channelName: string,
  deliveredMs: number | null = null,
): ChannelNotification {
  const reason = `the channel has a ${limitText(hourlyMax)}`;
  return { channelId, channelName, state: 'withheld', reason, untilMs, deliveredMs };
}

function notificationOf(stored: Stored, channel: StoredChannel | undefined): ChannelNotification {
  const { channelId, state, owedAt } = stored;
  const channelName = channel?.name ?? stored.channelName ?? 'a removed channel';
  // Only the records of delivered messages expire before their incident.
  const deliveredMs = (state === null ? stored.lastAt : stored.deliveredAt)?.getTime() ?? null;
  const own = { channelId, channelName, untilMs: null, deliveredMs, ...stateOf(stored, channel) };
  if (own.state !== 'delivered' || owedAt === null || !channel?.isOn) return own;
  const { hourlyMax } = channel.terms;
  const untilMs = releaseMs(channel.sentMs, hourlyMax, 'routine');
  if (untilMs <= owedAt.getTime()) return own;
  return withheldNotification({ channelId, hourlyMax, untilMs }, channelName, deliveredMs);
}

/** The state of the latest message. */
function stateOf(
  { state, response }: Stored,
  channel: StoredChannel | undefined,
): Pick<ChannelNotification, 'state' | 'reason'> {
  if (state === 'refused') return { state: 'dropped', reason: response ?? '' };
  if (state === 'expired') return { state: 'dropped', reason: `expired after a week: ${response}` };
  if (state !== 'waiting') return { state: 'delivered', reason: '' };
  if (channel === undefined) return { state: 'dropped', reason: 'the channel was removed' };
  if (!channel.isOn) return { state: 'withheld', reason: 'the channel is disabled' };
  if (channel.trouble === null) return { state: 'queued', reason: '' };
  return { state: 'failing', reason: channel.trouble.reason };
}
