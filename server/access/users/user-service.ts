import { randomUUID } from 'node:crypto';
import type { Invitation, OneTimeLink, UserEdit, UserRow } from '@/common/admin/account';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { LoginLimiter } from '../auth/login-limiter';
import type { SessionStore } from '../auth/session-store';
import { LINK_LIFE_MS, type LinkKind, linkStore } from './one-time-link-store';
import type { UserStore } from './user-store';

export interface UserServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly users: UserStore;
  readonly sessions: SessionStore;
  readonly limiter: LoginLimiter;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  readonly bus: Bus;
  /** The server's public URL, for links. */
  readonly origin: string;
}

interface Change {
  readonly action: string;
  readonly before?: object;
  readonly after?: object;
}

/** Account administration. A permission change closes the user's connections. */
export function createUserService(deps: UserServiceDeps) {
  const writer = createAccountWriter(deps);
  return {
    list: (): Promise<readonly UserRow[]> => deps.users.list(),
    ...linkChanges(deps, writer),
    ...rightChanges(deps, writer),
    ...accessChanges(deps, writer),
  };
}

type AccountWriter = ReturnType<typeof createAccountWriter>;

/** Helpers shared by all account changes. */
function createAccountWriter({ database, clock, users, audit, timeline, origin }: UserServiceDeps) {
  return {
    /** Changes an account and writes its audit entry atomically. */
    change: (
      by: Actor,
      userId: string,
      work: (sql: Sql, user: UserRow) => Promise<Change>,
    ): Promise<UserRow> =>
      database.transaction(async (sql) => {
        const user = (await users.find(sql, userId)) ?? missing();
        const result = await work(sql, user);
        await audit.record(sql, {
          by,
          target: `user:${user.id}`,
          targetName: user.name,
          ...result,
        });
        return user;
      }),

    recordEvent: (by: Actor, text: string): Promise<void> =>
      timeline.record({ kind: 'user-edited', nodeId: null, actor: by.user.name, text }),

    async link(sql: Sql, userId: string, kind: LinkKind): Promise<OneTimeLink> {
      const nowMs = clock.wallMs();
      const code = await linkStore.issue(sql, userId, kind, nowMs);
      return { link: `${origin}/invite#${code}`, expiresMs: nowMs + LINK_LIFE_MS };
    },
  };
}

function linkChanges(
  { database, users, audit }: UserServiceDeps,
  { change, recordEvent, link }: AccountWriter,
) {
  return {
    /** @throws {AppError} CONFLICT when the address has an account */
    async invite(by: Actor, { name, email, role }: Invitation): Promise<OneTimeLink> {
      const user = { id: randomUUID(), name, email: email.toLowerCase(), role };
      const made = await database.transaction(async (sql) => {
        if (!(await users.add(sql, user))) {
          throw new AppError('CONFLICT', `${user.email} already has an account. Edit it instead.`);
        }
        const after = { email: user.email, role };
        const target = { target: `user:${user.id}`, targetName: name };
        await audit.record(sql, { by, action: 'user.invite', ...target, after });
        return link(sql, user.id, 'invite');
      });
      await recordEvent(by, `${by.user.name} invited ${name} as ${role}`);
      return made;
    },

    /** Creates a password reset link. The second factor is unchanged. */
    async resetLink(by: Actor, userId: string): Promise<OneTimeLink> {
      let made: OneTimeLink | undefined;
      await change(by, userId, async (sql, { lastSignInMs }) => {
        made = await link(sql, userId, lastSignInMs === null ? 'invite' : 'reset');
        return { action: 'user.reset-link' };
      });
      return made ?? missing();
    },
  };
}

function rightChanges(deps: UserServiceDeps, { change, recordEvent }: AccountWriter) {
  const { clock, users, sessions, bus } = deps;
  return {
    /** @throws {AppError} NOT_FOUND; CONFLICT if no admin would remain */
    async edit(by: Actor, { userId, role, grants, disabled }: UserEdit): Promise<void> {
      const user = await change(by, userId, async (sql, before) => {
        if (role !== 'admin' || disabled) await keepAnAdmin(sql, users, userId);
        const disabledAt = disabled ? new Date(clock.wallMs()) : null;
        await users.change(sql, userId, { role, grants: [...new Set(grants)], disabledAt });
        if (disabled) await sessions.endAll(sql, userId);
        return { action: 'user.edit', ...difference(before, { role, grants, disabled }) };
      });
      bus.publish({ kind: 'access', userId });
      await recordEvent(by, `${by.user.name} changed the permissions of ${user.name}`);
    },

    /** @throws {AppError} NOT_FOUND; CONFLICT if no admin would remain */
    async remove(by: Actor, userId: string): Promise<void> {
      const { name } = await change(by, userId, async (sql, { email, role }) => {
        await keepAnAdmin(sql, users, userId);
        await linkStore.forget(sql, userId);
        await users.remove(sql, userId);
        return { action: 'user.remove', before: { email, role } };
      });
      bus.publish({ kind: 'access', userId });
      await recordEvent(by, `${by.user.name} removed the account of ${name}`);
    },
  };
}

function accessChanges(
  { users, sessions, limiter, bus }: UserServiceDeps,
  { change }: AccountWriter,
) {
  return {
    async endSessions(by: Actor, userId: string): Promise<void> {
      await change(by, userId, async (sql) => {
        const ended = await sessions.endAll(sql, userId);
        return { action: 'session.end', after: { ended: ended.length } };
      });
      bus.publish({ kind: 'access', userId });
    },

    /** Resets a lost second factor and closes the user's connections. */
    async resetTwoFactor(by: Actor, userId: string): Promise<void> {
      await change(by, userId, async (sql) => {
        await users.dropTwoFactor(sql, userId);
        await sessions.endAll(sql, userId);
        return { action: 'two-factor.off' };
      });
      bus.publish({ kind: 'access', userId });
    },

    /** Clears a sign-in lockout. */
    async unlock(by: Actor, userId: string): Promise<void> {
      const { email } = await change(by, userId, async (sql) => {
        await users.unlockTwoFactor(sql, userId);
        return { action: 'user.unlock' };
      });
      await limiter.unlock(email);
    },
  };
}

async function keepAnAdmin(sql: Sql, users: UserStore, withoutId: string): Promise<void> {
  const admins = await users.lockAdmins(sql);
  if (!admins.includes(withoutId) || admins.length > 1) return;
  throw new AppError(
    'CONFLICT',
    'This is the last admin who can sign in. Make another user an admin first.',
  );
}

/** The old and new values of changed fields. */
function difference(
  before: Pick<UserRow, 'role' | 'grants' | 'disabled'>,
  after: Pick<UserRow, 'role' | 'grants' | 'disabled'>,
): { before: object; after: object } {
  const keys = (['role', 'grants', 'disabled'] as const).filter(
    (key) => JSON.stringify(before[key]) !== JSON.stringify(after[key]),
  );
  const of = (values: typeof before) => Object.fromEntries(keys.map((key) => [key, values[key]]));
  return { before: of(before), after: of(after) };
}

function missing(): never {
  throw new AppError('NOT_FOUND', 'Account not found.');
}
