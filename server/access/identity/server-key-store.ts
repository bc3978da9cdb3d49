import { fingerprintOf } from '@/common/node/ed25519';
import { SERVER_KEYS_MAX, type ServerKeyLink } from '@/common/protocol/session';
import type { Sql } from '@/server/db/database';
import type { ServerKeyModel } from '@/server/db/generated/models';

export interface ServerKeyRow extends ServerKeyLink {
  /** Its fingerprint. */
  readonly id: string;
  readonly createdMs: number;
}

/** The server keys, oldest first. Above the limit, only the newest are returned. */
export async function serverKeys(sql: Sql): Promise<readonly ServerKeyRow[]> {
  const { rows } = await sql.query<ServerKeyModel>(
    `SELECT * FROM (SELECT * FROM "ServerKey" ORDER BY "createdAt" DESC, id LIMIT $1) AS newest
     ORDER BY "createdAt", id`,
    [SERVER_KEYS_MAX],
  );
  return rows.map(({ id, publicKey, endorsement, endorsedBy, state, createdAt }) => ({
    id,
    publicKey: new Uint8Array(publicKey),
    endorsement: new Uint8Array(endorsement),
    endorsedBy,
    isRetired: state === 'retired',
    createdMs: createdAt.getTime(),
  }));
}

/** Serialises reading and adding keys across servers. */
export async function lockServerKeys(sql: Sql): Promise<void> {
  await sql.query('LOCK TABLE "ServerKey" IN EXCLUSIVE MODE');
}

export async function addServerKey(
  sql: Sql,
  key: Pick<ServerKeyLink, 'publicKey' | 'endorsement' | 'endorsedBy'>,
  nowMs: number,
): Promise<void> {
  await sql.prisma.serverKey.create({
    data: {
      id: fingerprintOf(key.publicKey),
      publicKey: new Uint8Array(key.publicKey),
      endorsement: new Uint8Array(key.endorsement),
      endorsedBy: key.endorsedBy,
      createdAt: new Date(nowMs),
    },
  });
}

/** @returns false if the key is unknown or already retired */
export async function retireServerKey(sql: Sql, id: string, nowMs: number): Promise<boolean> {
  const { count } = await sql.prisma.serverKey.updateMany({
    where: { id, state: 'active' },
    data: { state: 'retired', retiredAt: new Date(nowMs) },
  });
  return count === 1;
}
