import type { UserRow } from '@/common/admin/account';
import type { Database, Sql } from '@/server/db/database';
import { userOf } from '../auth/session-lookup';

interface Row {
  readonly id: string;
  readonly name: string;
  readonly email: string;
  readonly role: string;
  readonly grants: readonly string[];
  readonly disabledAt: Date | null;
  readonly expiresAt: Date | null;
  readonly twoFactorEnabled: boolean;
  readonly createdAt: Date;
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
      const { affected } = await sql.query(
        `INSERT INTO "User" (id, name, email, role, "expiresAt", "updatedAt")
         VALUES ($1, $2, $3, $4, $5, now()) ON CONFLICT (email) DO NOTHING`,
        [user.id, user.name, user.email, user.role, dateOf(user.expiresMs)],
      );
      return affected > 0;
    },

    async change(
      sql: Sql,
      id: string,
      to: Pick<UserRow, 'role' | 'grants' | 'expiresMs'> & { readonly disabledAt: Date | null },
    ): Promise<void> {
      await sql.query(
        `UPDATE "User" SET role = $2, grants = $3, "disabledAt" = $4, "expiresAt" = $5,
           "updatedAt" = now() WHERE id = $1`,
        [id, to.role, [...to.grants], to.disabledAt, dateOf(to.expiresMs)],
      );
    },

    async rename(sql: Sql, id: string, name: string): Promise<void> {
      await sql.query('UPDATE "User" SET name = $2, "updatedAt" = now() WHERE id = $1', [id, name]);
    },

    async remove(sql: Sql, id: string): Promise<void> {
      await sql.query('DELETE FROM "User" WHERE id = $1', [id]);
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
    const { affected } = await sql.query(
      `UPDATE "Account" SET password = $2, "updatedAt" = now()
       WHERE "userId" = $1 AND "providerId" = 'credential'`,
      [id, hash],
    );
    if (affected > 0) return;
    await sql.query(
      `INSERT INTO "Account" (id, "accountId", "providerId", "userId", password, "updatedAt")
       VALUES ($1, $2, 'credential', $2, $3, now())`,
      [accountId, id, hash],
    );
  },

  async dropTwoFactor(sql: Sql, id: string): Promise<void> {
    await sql.query('DELETE FROM "TwoFactor" WHERE "userId" = $1', [id]);
    await sql.query('UPDATE "User" SET "twoFactorEnabled" = false WHERE id = $1', [id]);
  },

  async unlockTwoFactor(sql: Sql, id: string): Promise<void> {
    await sql.query(
      `UPDATE "TwoFactor" SET "lockedUntil" = NULL, "failedVerificationCount" = 0
       WHERE "userId" = $1`,
      [id],
    );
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
  await sql.query(
    `INSERT INTO "Account" (id, "accountId", "providerId", "userId", password, "updatedAt")
     VALUES ($1, $2, 'credential', $2, $3, now())`,
    [id, userId, hash],
  );
}
