import type { AccountDetail, IdentityProof, SessionRow } from '@/common/admin/account';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { Auth } from '../auth/auth';
import type { LoginLimiter } from '../auth/login-limiter';
import type { PasswordHash } from '../auth/password-hash';
import type { SessionStore } from '../auth/session-store';
import type { UserStore } from './user-store';

export interface AccountServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly auth: Auth;
  readonly users: UserStore;
  readonly sessions: SessionStore;
  readonly passwords: PasswordHash;
  readonly limiter: LoginLimiter;
  readonly audit: AuditService;
  readonly bus: Bus;
}

/** The caller's profile, sessions and reauthentication. */
export function createAccountService(deps: AccountServiceDeps) {
  return { ...accountQueries(deps), ...accountChanges(deps), prove: proving(deps) };
}

function accountQueries({ database, clock, auth, users, sessions }: AccountServiceDeps) {
  return {
    async show({ user, source }: Actor): Promise<AccountDetail> {
      const known = await users.find(database, user.id);
      const provenMs = source.kind === 'browser' ? source.provenMs : 0;
      const sessionId = source.kind === 'browser' ? source.sessionId : '';
      const hasPassword = (await auth.passwordHashOf(user.id)) !== undefined;
      const hasSingleSignOn = await auth.hasSingleSignOn(user.id);
      return {
        user,
        twoFactor: known?.twoFactor ?? false,
        hasPassword,
        hasSingleSignOn,
        provenMs,
        sessionId,
      };
    },

    async sessions({ user, source }: Actor): Promise<readonly SessionRow[]> {
      const rows = await sessions.list(user.id, clock.wallMs());
      const currentId = source.kind === 'browser' ? source.sessionId : undefined;
      return rows.map((row) => ({ ...row, current: row.id === currentId }));
    },
  };
}

function accountChanges({ database, users, sessions, audit, bus }: AccountServiceDeps) {
  return {
    /** @throws {AppError} NOT_FOUND */
    async endSession(by: Actor, sessionId: string): Promise<void> {
      const { id, name } = by.user;
      await database.transaction(async (sql) => {
        if (!(await sessions.end(sql, sessionId, id))) {
          throw new AppError('NOT_FOUND', 'This session has already ended.');
        }
        const target = { target: `user:${id}`, targetName: name };
        await audit.record(sql, { by, action: 'session.end', ...target, before: { sessionId } });
      });
      bus.publish({ kind: 'access', sessionId });
    },

    async endOtherSessions(by: Actor): Promise<void> {
      const { id, name } = by.user;
      const keptId = by.source.kind === 'browser' ? by.source.sessionId : '';
      const ended = await database.transaction(async (sql) => {
        const ids = await sessions.endAll(sql, id, keptId);
        const target = { target: `user:${id}`, targetName: name, after: { ended: ids.length } };
        if (ids.length > 0) await audit.record(sql, { by, action: 'session.end', ...target });
        return ids;
      });
      for (const sessionId of ended) bus.publish({ kind: 'access', sessionId });
    },

    async rename(by: Actor, name: string): Promise<void> {
      const before = by.user.name;
      await database.transaction(async (sql) => {
        await users.rename(sql, by.user.id, name);
        const target = { target: `user:${by.user.id}`, targetName: name };
        const change = { before: { name: before }, after: { name } };
        await audit.record(sql, { by, action: 'user.edit', ...target, ...change });
      });
    },
  };
}

function proving({
  clock,
  auth,
  sessions,
  passwords,
  limiter,
  users,
  database,
}: AccountServiceDeps) {
  /**
   * Counts as a sign-in attempt.
   * @throws {AppError} FORBIDDEN for a wrong password or code; TOO_MANY after too many attempts
   */
  return async ({ user, source, address }: Actor, proof: IdentityProof) => {
    if (source.kind !== 'browser') {
      throw new AppError('FORBIDDEN', 'Only a browser session can be confirmed with a password.');
    }
    await limiter.take({ address, email: user.email });
    const hash = await auth.passwordHashOf(user.id);
    if (hash === undefined) {
      throw new AppError('FORBIDDEN', 'Your account has no password: sign out and in again.');
    }
    if (!(await passwords.verify(hash, proof.password))) {
      throw new AppError('FORBIDDEN', 'Incorrect password.');
    }
    const known = await users.find(database, user.id);
    if (known?.twoFactor) await checkCode(user.id, proof.code);
    await limiter.forget(user.email);
    const provenMs = clock.wallMs();
    await sessions.prove(source.sessionId, provenMs);
    return { provenMs };
  };

  async function checkCode(userId: string, code: string | undefined): Promise<void> {
    if (code === undefined) {
      throw new AppError('FORBIDDEN', 'Enter the code from your authenticator app.');
    }
    if (!(await limiter.claimCode(userId, code))) {
      throw new AppError('FORBIDDEN', 'This code was already used. Wait for the next one.');
    }
    if (!(await auth.isCode(userId, code))) {
      throw new AppError('FORBIDDEN', 'Incorrect authentication code.');
    }
  }
}
