import type { UserRow } from '@/common/admin/account';
import type { Database, Sql } from '@/server/db/database';
import type { UserModel } from '@/server/db/generated/models';
import { userOf } from '../auth/session-lookup';

interface Row extends Omit<UserModel, 'emailVerified' | 'image' | 'updatedAt'> {
  readonly lastSignInAt: Date | null;
  readonly sessions: number;
}

const COLUMNS = `id, name, email, role, grants, "disabledAt", "expiresAt", "twoFactorEnabled",
  "createdAt",
  (SELECT max(at) FROM "AuditEntry" WHERE "actorId" = "User".id AND action = 'user.sign-in')
    AS "lastSignInAt",
  (SELECT count(*)::int4 FROM "Session" WHERE "userId" = "User".id
    AND least("Session"."expiresAt", "User"."expiresAt") > now()) AS sessions`;

export type UserStore = ReturnType<typeof createUserStore>;

/** Stores accounts. The library in server/access/auth manages passwords and second factors. */
export function createUserStore(database: Database) {
  return { ...userRows(database), ...credentials };
}

function userRows(database: Database) {
  return {
    async list(): Promise<UserRow[]> {
      const { rows } = await database.query<Row>(
        `SELECT ${COLUMNS} FROM "User" ORDER BY lower(name), id`,
      );
      return rows.map(shown);
    },

    async find(sql: Sql, id: string): Promise<UserRow | undefined> {
      const { rows } = await sql.query<Row>(`SELECT ${COLUMNS} FROM "User" WHERE id = $1`, [id]);
      return rows[0] && shown(rows[0]);
    },

    /** @returns false when the address has an account */
    async add(
      sql: Sql,
      user: Pick<UserRow, 'id' | 'name' | 'email' | 'role' | 'expiresMs'>,
    ): Promise<boolean> {
      const { id, name, email, role, expiresMs } = user;
      const data = { id, name, email, role, expiresAt: dateOf(expiresMs) };
      return (await sql.prisma.user.createMany({ data, skipDuplicates: true })).count > 0;
    },

    async change(
      sql: Sql,
      id: string,
      to: Pick<UserRow, 'role' | 'grants' | 'expiresMs'> & { readonly disabledAt: Date | null },
    ): Promise<void> {
      const { role, grants, disabledAt, expiresMs } = to;
      const data = { role, grants: [...grants], disabledAt, expiresAt: dateOf(expiresMs) };
      await sql.prisma.user.updateMany({ where: { id }, data });
    },

    async rename(sql: Sql, id: string, name: string): Promise<void> {
      await sql.prisma.user.updateMany({ where: { id }, data: { name } });
    },

    async remove(sql: Sql, id: string): Promise<void> {
      await sql.prisma.user.deleteMany({ where: { id } });
    },

    /**
     * Locks the admins who can sign in and never expire, excluding pending invitations, until the
     * transaction ends. This serialises two admins removing each other.
     */
    async lockAdmins(sql: Sql): Promise<readonly string[]> {
      const { rows } = await sql.query<{ id: string }>(
        `SELECT id FROM "User"
         WHERE role = 'admin' AND "disabledAt" IS NULL AND "expiresAt" IS NULL
           AND EXISTS (SELECT 1 FROM "Account" WHERE "Account"."userId" = "User".id)
         ORDER BY id FOR UPDATE`,
      );
      return rows.map(({ id }) => id);
    },
  };
}

/** Direct writes to the authentication library's tables, for links and admin resets. */
const credentials = {
  async setPassword(sql: Sql, id: string, accountId: string, hash: string): Promise<void> {
    const where = { userId: id, providerId: 'credential' };
    const { count } = await sql.prisma.account.updateMany({ where, data: { password: hash } });
    if (count === 0) await addPassword(sql, accountId, id, hash);
  },

  async dropTwoFactor(sql: Sql, id: string): Promise<void> {
    await sql.prisma.twoFactor.deleteMany({ where: { userId: id } });
    await sql.query('UPDATE "User" SET "twoFactorEnabled" = false WHERE id = $1', [id]);
  },

  async unlockTwoFactor(sql: Sql, id: string): Promise<void> {
    const data = { lockedUntil: null, failedVerificationCount: 0 };
    await sql.prisma.twoFactor.updateMany({ where: { userId: id }, data });
  },
};

function dateOf(atMs: number | null): Date | null {
  return atMs === null ? null : new Date(atMs);
}

function shown(row: Row): UserRow {
  const { id, name, email, role, grants } = userOf(row);
  return {
    id,
    name,
    email,
    role,
    grants,
    disabled: row.disabledAt !== null,
    expiresMs: row.expiresAt?.getTime() ?? null,
    twoFactor: row.twoFactorEnabled,
    createdMs: row.createdAt.getTime(),
    lastSignInMs: row.lastSignInAt?.getTime() ?? null,
    sessions: row.sessions,
  };
}

export async function lockUserTable(sql: Sql): Promise<void> {
  await sql.query('LOCK TABLE "User" IN SHARE ROW EXCLUSIVE MODE');
}

/** @returns 0 if a user already exists */
export async function addFirstAdmin(
  sql: Sql,
  id: string,
  name: string,
  email: string,
): Promise<number> {
  const { affected } = await sql.query(
    `INSERT INTO "User" (id, name, email, role, "updatedAt")
     SELECT $1, $2, $3, 'admin', now() WHERE NOT EXISTS (SELECT 1 FROM "User")`,
    [id, name, email],
  );
  return affected;
}

export async function addPassword(
  sql: Sql,
  id: string,
  userId: string,
  hash: string,
): Promise<void> {
  const data = { id, accountId: userId, providerId: 'credential', userId, password: hash };
  await sql.prisma.account.create({ data });
}
