import type { Database, Sql } from '@/server/db/database';
import type { EnrolmentTokenModel } from '@/server/db/generated/models';

export type TokenRow = EnrolmentTokenModel;

export type NewToken = Omit<TokenRow, 'uses' | 'revokedAt'>;

const LISTED_MAX = 500;

/** Newest first. */
export function listTokens({ prisma }: Database): Promise<readonly TokenRow[]> {
  return prisma.enrolmentToken.findMany({ orderBy: { createdAt: 'desc' }, take: LISTED_MAX });
}

export async function findToken(sql: Sql, id: string): Promise<TokenRow | undefined> {
  const { rows } = await sql.query<TokenRow>(`SELECT * FROM "EnrolmentToken" WHERE id = $1`, [id]);
  return rows[0];
}

export async function addToken(sql: Sql, token: NewToken): Promise<void> {
  await sql.prisma.enrolmentToken.create({ data: token });
}

/**
 * Consumes one use atomically, so that concurrent enrolments cannot exceed the limit.
 * @returns false if the token is exhausted, expired or revoked
 */
export async function consumeToken(sql: Sql, id: string, now: Date): Promise<boolean> {
  const { affected } = await sql.query(
    `UPDATE "EnrolmentToken" SET uses = uses + 1
     WHERE id = $1 AND uses < "usesMax" AND "expiresAt" > $2 AND "revokedAt" IS NULL`,
    [id, now],
  );
  return affected === 1;
}

/** @returns the token, unless it is unknown or already revoked */
export async function revokeToken(sql: Sql, id: string, now: Date): Promise<TokenRow | undefined> {
  const [token] = await sql.prisma.enrolmentToken.updateManyAndReturn({
    where: { id, revokedAt: null },
    data: { revokedAt: now },
  });
  return token;
}
