import { randomUUID } from 'node:crypto';
import { hasExpired, type LinkResponse } from '@/common/admin/account';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Database, Sql } from '@/server/db/database';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { PasswordHash } from '../auth/password-hash';
import { checkPassword } from '../auth/password-rules';
import type { SessionStore } from '../auth/session-store';
import { type LinkKind, linkStore } from './one-time-link-store';
import type { UserStore } from './user-store';

export interface InviteServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly users: UserStore;
  readonly sessions: SessionStore;
  readonly passwords: PasswordHash;
  readonly audit: AuditService;
  readonly bus: Bus;
}

/** The user of an invitation or reset link. */
export interface InviteState {
  readonly name: string;
  readonly email: string;
  readonly kind: LinkKind;
}

/** Redeems invitation and reset links. */
export function createInviteService(deps: InviteServiceDeps) {
  const { database, clock, users, sessions, passwords, audit, bus } = deps;

  async function ownerOf(
    sql: Sql,
    link: Awaited<ReturnType<typeof linkStore.find>>,
  ): Promise<(InviteState & { readonly id: string }) | undefined> {
    const user = link && (await users.find(sql, link.userId));
    if (link === undefined || user === undefined || user.disabled) return undefined;
    if (hasExpired(user, clock.wallMs())) return undefined;
    return { id: user.id, name: user.name, email: user.email, kind: link.kind };
  }

  return {
    /** Null for a code that is wrong, used or expired. */
    async state(code: string): Promise<InviteState | null> {
      const owner = await ownerOf(database, await linkStore.find(database, code, clock.wallMs()));
      return owner === undefined
        ? null
        : { name: owner.name, email: owner.email, kind: owner.kind };
    },

    /**
     * Sets the password and ends existing sessions. Signing in is a separate request.
     * @throws {AppError} FORBIDDEN for a wrong, used or expired code; INVALID for a weak password
     */
    async accept(address: string, { code, name, password }: LinkResponse): Promise<void> {
      const known = await ownerOf(database, await linkStore.find(database, code, clock.wallMs()));
      if (known === undefined) throw badLink();
      checkPassword(password, { name, email: known.email });
      const hash = await passwords.hash(password);
      await database.transaction(async (sql) => {
        const taken = await ownerOf(sql, await linkStore.take(sql, code, clock.wallMs()));
        if (taken === undefined) throw badLink();
        await users.setPassword(sql, taken.id, randomUUID(), hash);
        await users.rename(sql, taken.id, name);
        await sessions.endAll(sql, taken.id);
        await audit.record(sql, {
          by: { name: taken.email, address },
          action: taken.kind === 'invite' ? 'user.accept' : 'user.password',
          target: `user:${taken.id}`,
          targetName: name,
          after: { by: 'link' },
        });
      });
      bus.publish({ kind: 'access', userId: known.id });
    },
  };
}

function badLink(): AppError {
  return new AppError(
    'FORBIDDEN',
    'This link is invalid, used or expired. Ask the admin who sent it for a new one.',
  );
}
