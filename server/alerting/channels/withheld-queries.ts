import type { ChannelRow } from '@/common/alerting/channel';
import type { Withheld } from '@/common/alerting/engine/suppression';
import { grouped } from '@/common/base/grouped';
import type { Sql } from '@/server/db/database';

/**
 * The open incidents that hourly limits withhold, as of the last evaluation: one row per channel.
 * @param incidentIds default: all
 */
export async function findWithheld(
  sql: Sql,
  incidentIds: readonly bigint[] | null = null,
): Promise<readonly (Withheld & { readonly incidentId: string })[]> {
  const { rows } = await sql.query<Withheld & { incidentId: string }>(
    `SELECT incident.id::text AS "incidentId", withheld."channelId",
       max(withheld."hourlyMax") AS "hourlyMax", max(withheld."untilMs") AS "untilMs"
     FROM "AlertIncident" incident JOIN "AlertMember" member ON member."incidentId" = incident.id,
       jsonb_to_recordset(member.hold->'withheld')
         AS withheld ("channelId" text, "hourlyMax" int4, "untilMs" float8)
     WHERE incident."closedAt" IS NULL AND member.hold ? 'withheld'
       AND ($1::int8[] IS NULL OR incident.id = ANY($1::int8[]))
     GROUP BY 1, 2`,
    [incidentIds],
  );
  return rows;
}

/** The withheld alerts by channel ID. */
export async function countWithheld(
  sql: Sql,
): Promise<ReadonlyMap<string, NonNullable<ChannelRow['withheld']>>> {
  const byChannel = grouped(await findWithheld(sql), ({ channelId }) => channelId);
  return new Map(
    [...byChannel].map(([channelId, own]) => {
      const untilMs = own.reduce(
        (firstMs, one) => Math.min(firstMs, one.untilMs),
        Number.POSITIVE_INFINITY,
      );
      return [channelId, { alerts: own.length, untilMs }];
    }),
  );
}
