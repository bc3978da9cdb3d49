import type { TokenRow } from '@/common/admin/api-token';
import type { Database, Sql } from '@/server/db/database';
import type { ApiTokenModel } from '@/server/db/generated/models';
import type { FoundUser } from '../auth/session-lookup';

interface Row extends Omit<ApiTokenModel, 'secretHash'> {
  readonly userName: string;
}

/** The current state of a token and its owner. */
export interface FoundToken extends Row {
  readonly secretHash: Uint8Array;
  readonly email: string;
  readonly role: string;
  readonly grants: readonly string[];
  readonly disabledAt: Date | null;
  readonly ownerExpiresAt: Date | null;
}

interface NewToken
  extends Pick<ApiTokenModel, 'id' | 'name' | 'secretHash' | 'userId' | 'expiresAt'>,
    Pick<TokenRow, 'scopes' | 'packs' | 'needsApproval' | 'addressRange'> {}

/** A token expires with its owner at the latest. */
const COLUMNS = `t.id, t.name, t.scopes, t.packs, t."needsApproval", t."addressRange",
  t."createdAt", least(t."expiresAt", u."expiresAt") AS "expiresAt", t."lastUsedAt",
  t."lastAddress", t."revokedAt", t."userId", u.name AS "userName"`;
const OWNED = '"ApiToken" t JOIN "User" u ON u.id = t."userId"';

export type TokenStore = ReturnType<typeof createTokenStore>;

export function createTokenStore(database: Database) {
  return {
    /** @param userId undefined for all users */
    async list(userId: string | undefined, ownerId: string): Promise<TokenRow[]> {
      const { rows } = await database.query<Row>(
        `SELECT ${COLUMNS} FROM ${OWNED} WHERE $1::text IS NULL OR t."userId" = $1
         ORDER BY t."createdAt" DESC, t.id`,
        [userId ?? null],
      );
      return rows.map((row) => shown(row, ownerId));
    },

    async find(sql: Sql, id: string): Promise<FoundToken | undefined> {
      const { rows } = await sql.query<FoundToken>(
        `SELECT ${COLUMNS}, t."secretHash", u.email, u.role, u.grants, u."disabledAt",
           u."expiresAt" AS "ownerExpiresAt"
         FROM ${OWNED} WHERE t.id = $1`,
        [id],
      );
      return rows[0];
    },

    async add(sql: Sql, token: NewToken): Promise<void> {
      const data = { ...token, scopes: [...token.scopes], packs: [...token.packs] };
      await sql.prisma.apiToken.create({ data });
    },

    /** Keeps the row, so that its usage stays visible. */
    async revoke(sql: Sql, id: string, at: Date): Promise<void> {
      const where = { id, revokedAt: null };
      await sql.prisma.apiToken.updateMany({ where, data: { revokedAt: at } });
    },

    /** Servers may write concurrently. One update per minute is enough. */
    async used(id: string, address: string, nowMs: number, everyMs: number): Promise<void> {
      await database.query(
        `UPDATE "ApiToken" SET "lastUsedAt" = $2, "lastAddress" = $3
         WHERE id = $1 AND ("lastUsedAt" IS NULL OR "lastUsedAt" <= $4)`,
        [id, new Date(nowMs), address, new Date(nowMs - everyMs)],
      );
    },
  };
}

/** The token's owner, in the same shape as a session's user. */
export function ownerOf({ userId, userName, email, role, grants }: FoundToken): FoundUser {
  return { id: userId, name: userName, email, role, grants };
}

function shown(row: Row, ownerId: string): TokenRow {
  return {
    id: row.id,
    name: row.name,
    scopes: row.scopes,
    packs: row.packs,
    needsApproval: row.needsApproval,
    addressRange: row.addressRange,
    createdMs: row.createdAt.getTime(),
    expiresMs: row.expiresAt.getTime(),
    lastUsedMs: row.lastUsedAt?.getTime() ?? null,
    lastAddress: row.lastAddress,
    revoked: row.revokedAt !== null,
    userName: row.userName,
    own: row.userId === ownerId,
  };
}
