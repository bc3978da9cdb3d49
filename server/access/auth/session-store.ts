import type { SessionRow } from '@/common/admin/account';
import type { Database, Sql } from '@/server/db/database';

/** The session idle timeout. */
export const SESSION_IDLE_MS_MAX = 12 * 3_600_000;
/** The absolute session lifetime. */
export const SESSION_LIFE_MS_MAX = 7 * 24 * 3_600_000;
/** The resolution of the last-used time, which limits writes. */
export const SEEN_EVERY_MS = 60_000;

export type SessionStore = ReturnType<typeof createSessionStore>;

/** Stores sessions. The authentication library creates the rows; `updatedAt` is the last use. */
export function createSessionStore(database: Database) {
  return {
    /** A user's unexpired sessions, most recently used first. */
    async list(userId: string, nowMs: number): Promise<Omit<SessionRow, 'current'>[]> {
      const rows = await database.prisma.session.findMany({
        where: {
          userId,
          expiresAt: { gt: new Date(nowMs) },
          updatedAt: { gt: new Date(nowMs - SESSION_IDLE_MS_MAX) },
        },
        orderBy: [{ updatedAt: 'desc' }, { id: 'asc' }],
      });
      return rows.map((row) => ({
        id: row.id,
        address: row.ipAddress ?? '',
        userAgent: row.userAgent ?? '',
        createdMs: row.createdAt.getTime(),
        lastSeenMs: row.updatedAt.getTime(),
        expiresMs: Math.min(row.expiresAt.getTime(), row.updatedAt.getTime() + SESSION_IDLE_MS_MAX),
        provenMs: row.provenAt.getTime(),
      }));
    },

    async seen(id: string, address: string, nowMs: number): Promise<void> {
      await database.query(
        `UPDATE "Session" SET "updatedAt" = $2, "ipAddress" = $3 WHERE id = $1 AND "updatedAt" < $2`,
        [id, new Date(nowMs), address],
      );
    },

    /** Prisma would also set `updatedAt`. */
    async prove(id: string, nowMs: number): Promise<void> {
      await database.query('UPDATE "Session" SET "provenAt" = $2 WHERE id = $1', [
        id,
        new Date(nowMs),
      ]);
    },

    /** @returns whether the session existed */
    async end(sql: Sql, id: string, userId: string): Promise<boolean> {
      return (await sql.prisma.session.deleteMany({ where: { id, userId } })).count > 0;
    },

    /** @returns the IDs of the ended sessions */
    async endAll(sql: Sql, userId: string, exceptId = ''): Promise<readonly string[]> {
      const { rows } = await sql.query<{ id: string }>(
        'DELETE FROM "Session" WHERE "userId" = $1 AND id <> $2 RETURNING id',
        [userId, exceptId],
      );
      return rows.map(({ id }) => id);
    },
  };
}

export async function findValidCredentials(
  sql: Sql,
  given: { sessionIds: readonly string[]; tokenIds: readonly string[]; now: Date; idleSince: Date },
) {
  const { rows } = await sql.query<{ id: string; role: string; grants: readonly string[] }>(
    `SELECT s.id, u.role, u.grants FROM "Session" s JOIN "User" u ON u.id = s."userId"
     WHERE s.id = ANY($1) AND u."disabledAt" IS NULL AND s."expiresAt" > $3 AND s."updatedAt" > $4
       AND (u."expiresAt" IS NULL OR u."expiresAt" > $3)
     UNION ALL
     SELECT t.id, u.role, u.grants FROM "ApiToken" t JOIN "User" u ON u.id = t."userId"
     WHERE t.id = ANY($2) AND u."disabledAt" IS NULL AND t."expiresAt" > $3
       AND t."revokedAt" IS NULL AND (u."expiresAt" IS NULL OR u."expiresAt" > $3)`,
    [given.sessionIds, given.tokenIds, given.now, given.idleSince],
  );
  return rows;
}
