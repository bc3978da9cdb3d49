import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { type Acknowledgement, acknowledgement } from '@/common/alerting/silence';
import type { Sql } from '@/server/db/database';

/** An acknowledgement or release that the engine has not processed. */
export interface AckRequest {
  readonly incidentId: string;
  readonly askedId: string;
  readonly ack: Acknowledgement | null;
}

const asked = z.object({ id: z.string(), ack: acknowledgement.nullable() });

/**
 * Visible immediately, and effective once the engine processes it.
 * @returns the incident's title; undefined if it is resolved
 */
export async function requestAck(
  sql: Sql,
  incidentId: string,
  ack: Acknowledgement | null,
): Promise<string | undefined> {
  const { rows } = await sql.query<{ title: string }>(
    `UPDATE "AlertIncident" SET ack = $2::jsonb, "ackAsked" = $3::jsonb, standing = $4
     WHERE id = $1 AND "closedAt" IS NULL RETURNING title`,
    [
      BigInt(incidentId),
      ack === null ? null : JSON.stringify(ack),
      JSON.stringify({ id: randomUUID(), ack }),
      ack === null ? 'needs-you' : 'acknowledged',
    ],
  );
  return rows[0]?.title;
}

export async function findAckRequests(sql: Sql): Promise<readonly AckRequest[]> {
  const { rows } = await sql.query<{ id: bigint; asked: unknown }>(
    'SELECT id, "ackAsked" AS asked FROM "AlertIncident" WHERE "ackAsked" IS NOT NULL ORDER BY id',
  );
  return rows.flatMap(({ id, asked: stored }) => {
    const { id: askedId = '', ack = null } = asked.safeParse(stored).data ?? {};
    return [{ incidentId: String(id), askedId, ack }];
  });
}

/** Completes processed requests and keeps newer ones. */
export async function completeAcks(sql: Sql, acks: readonly AckRequest[]): Promise<void> {
  if (acks.length === 0) return;
  await sql.query(
    `UPDATE "AlertIncident" incident SET "ackAsked" = NULL
     FROM unnest($1::int8[], $2::text[]) AS heard(id, asked)
     WHERE incident.id = heard.id AND coalesce("ackAsked"->>'id', '') = heard.asked`,
    [acks.map(({ incidentId }) => BigInt(incidentId)), acks.map(({ askedId }) => askedId)],
  );
}
