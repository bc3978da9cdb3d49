import type { Condition } from '@/common/alerting/alert';
import type { MessageChange, MessageIncident } from '@/common/alerting/alert-message';
import { type Suppression, withheldBy } from '@/common/alerting/engine/suppression';
import type { ChannelNotification } from '@/common/alerting/incident';
import type { Sql } from '@/server/db/database';
import { withheldNotification } from './notification-queries';

interface Member {
  readonly condition: Condition;
  readonly hold: Suppression | null;
  /** The channels for which any of its changes was queued. */
  readonly queuedFor: readonly string[];
}

/** The channels that lack the latest change of a member. */
export type FindUndelivered = (member: Member) => readonly ChannelNotification[];

/** Finds which members of an incident its undelivered notifications concern. */
export async function findUndelivered(
  sql: Sql,
  incidentId: bigint,
  notifications: readonly ChannelNotification[],
): Promise<FindUndelivered> {
  const undelivered = notifications.filter(({ state }) => state !== 'delivered');
  const parts = undelivered.length === 0 ? [] : await findUndeliveredParts(sql, incidentId);
  return ({ condition, hold, queuedFor }) =>
    undelivered.flatMap((notification) => {
      const { channelId, channelName, deliveredMs, untilMs } = notification;
      const limit = withheldBy(hold).find((one) => one.channelId === channelId);
      if (limit !== undefined) return withheldNotification(limit, channelName, deliveredMs);
      if (!queuedFor.includes(channelId)) return [];
      // A shortened message may concern any member.
      const isConcerned = parts.some(
        ({ channelId: id, part: { changes, leftOut } }) =>
          id === channelId && (leftOut > 0 || changes.some((one) => isAbout(one, condition))),
      );
      const isOwedRecovery = untilMs !== null && condition.severity === 'ok';
      return deliveredMs === null || isConcerned || isOwedRecovery ? notification : [];
    });
}

/** The incident's part of each message after a channel's last accepted one, except reminders. */
async function findUndeliveredParts(sql: Sql, incidentId: bigint) {
  const { rows } = await sql.query<{ channelId: string; part: MessageIncident }>(
    `WITH own AS (SELECT * FROM "AlertDelivery" WHERE "incidentIds" @> ARRAY[$1::int8])
     SELECT "channelId", part FROM own, jsonb_array_elements(message->'incidents') part
     WHERE state IN ('waiting', 'refused', 'expired') AND kind <> 'reminder'
       AND part->>'id' = $1::int8::text
       AND NOT EXISTS (SELECT FROM own later
         WHERE later."channelId" = own."channelId" AND later.id > own.id AND later.state = 'delivered')`,
    [incidentId],
  );
  return rows;
}

function isAbout(change: MessageChange, { nodeName, check, item }: Condition): boolean {
  return change.nodeName === nodeName && change.check === check && change.item === item;
}
