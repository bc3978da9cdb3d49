import { createHash, randomBytes, randomUUID } from 'node:crypto';
import type { Sql } from '@/server/db/database';

/** `invite` sets the first password; `reset` replaces it. */
export type LinkKind = 'invite' | 'reset';

export const LINK_LIFE_MS = 72 * 3_600_000;

/** One-time links, stored as hashes. Each user has at most one. */
export const linkStore = {
  /** @returns the code, 32 random bytes in base64url; it replaces the one before */
  async issue(sql: Sql, userId: string, kind: LinkKind, nowMs: number): Promise<string> {
    await linkStore.forget(sql, userId);
    const code = randomBytes(32).toString('base64url');
    const data = { id: randomUUID(), identifier: identifierOf(code), value: `${kind} ${userId}` };
    await sql.prisma.verification.create({
      data: { ...data, expiresAt: new Date(nowMs + LINK_LIFE_MS) },
    });
    return code;
  },

  async find(sql: Sql, code: string, nowMs: number) {
    const where = { identifier: identifierOf(code), expiresAt: { gt: new Date(nowMs) } };
    return linkOf((await sql.prisma.verification.findFirst({ where }))?.value);
  },

  /** Consumes a link atomically, so that only one concurrent caller succeeds. */
  async take(sql: Sql, code: string, nowMs: number) {
    const { rows } = await sql.query<{ value: string }>(
      'DELETE FROM "Verification" WHERE identifier = $1 AND "expiresAt" > $2 RETURNING value',
      [identifierOf(code), new Date(nowMs)],
    );
    return linkOf(rows[0]?.value);
  },

  async forget(sql: Sql, userId: string): Promise<void> {
    const value = { in: [`invite ${userId}`, `reset ${userId}`] };
    await sql.prisma.verification.deleteMany({
      where: { identifier: { startsWith: 'link:' }, value },
    });
  },
};

function linkOf(value: string | undefined) {
  const [kind, userId] = value?.split(' ') ?? [];
  if (userId === undefined || (kind !== 'invite' && kind !== 'reset')) return undefined;
  return { kind: kind as LinkKind, userId };
}

function identifierOf(code: string): string {
  return `link:${createHash('sha256').update(code).digest('base64url')}`;
}
