import { randomUUID } from 'node:crypto';
import {
  hasExpired,
  type Invitation,
  type OneTimeLink,
  type UserEdit,
  type UserRow,
} from '@/common/admin/account';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import { utcText } from '@/server/platform/utc-text';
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

    /** @throws {AppError} CONFLICT for an expired account, whose link would be refused */
    async link(
      sql: Sql,
      user: Pick<UserRow, 'id' | 'expiresMs'>,
      kind: LinkKind,
    ): Promise<OneTimeLink> {
      const nowMs = clock.wallMs();
      if (hasExpired(user, nowMs))
        throw new AppError('CONFLICT', 'This account has expired. Extend it first.');
      const code = await linkStore.issue(sql, user.id, kind, nowMs);
      const expiresMs = Math.min(nowMs + LINK_LIFE_MS, user.expiresMs ?? Number.POSITIVE_INFINITY);
      return { link: `${origin}/invite#${code}`, expiresMs };
    },
  };
}

function linkChanges(
  { database, clock, users, audit }: UserServiceDeps,
  { change, recordEvent, link }: AccountWriter,
) {
  return {
    /** @throws {AppError} CONFLICT when the address has an account; INVALID for a past expiry */
    async invite(
      by: Actor,
      { name, email, role, expiresMs = null }: Invitation,
    ): Promise<OneTimeLink> {
      requireFuture(expiresMs, clock.wallMs());
      const user = { id: randomUUID(), name, email: email.toLowerCase(), role, expiresMs };
      const made = await database.transaction(async (sql) => {
        if (!(await users.add(sql, user))) {
          throw new AppError('CONFLICT', `${user.email} already has an account. Edit it instead.`);
        }
        const after = { email: user.email, role, ...(expiresMs !== null && { expiresMs }) };
        const target = { target: `user:${user.id}`, targetName: name };
        await audit.record(sql, { by, action: 'user.invite', ...target, after });
        return link(sql, user, 'invite');
      });
      const until = expiresMs === null ? '' : ` until ${utcText(expiresMs)}`;
      await recordEvent(by, `${by.user.name} invited ${name} as ${role}${until}`);
      return made;
    },

    /** Creates a password reset link. The second factor is unchanged. */
    async resetLink(by: Actor, userId: string): Promise<OneTimeLink> {
      let made: OneTimeLink | undefined;
      await change(by, userId, async (sql, user) => {
        made = await link(sql, user, user.lastSignInMs === null ? 'invite' : 'reset');
        return { action: 'user.reset-link' };
      });
      return made ?? missing();
    },
  };
}

function rightChanges(deps: UserServiceDeps, { change, recordEvent }: AccountWriter) {
  const { clock, users, sessions, bus } = deps;
  return {
    /** @throws {AppError} NOT_FOUND; CONFLICT if no admin would remain; INVALID for a past expiry */
    async edit(by: Actor, edit: UserEdit): Promise<void> {
      const { userId, role, grants, disabled } = edit;
      const nowMs = clock.wallMs();
      const user = await change(by, userId, async (sql, before) => {
        const { expiresMs = before.expiresMs } = edit;
        requireFuture(expiresMs, nowMs, before.expiresMs);
        if (role !== 'admin' || disabled || expiresMs !== null)
          await keepAnAdmin(sql, users, userId);
        const disabledAt = disabled ? new Date(nowMs) : null;
        await users.change(sql, userId, {
          role,
          grants: [...new Set(grants)],
          disabledAt,
          expiresMs,
        });
        // Extending an expired account must not revive its sessions.
        if (disabled || hasExpired(before, nowMs)) await sessions.endAll(sql, userId);
        return {
          action: 'user.edit',
          ...difference(before, { role, grants, disabled, expiresMs }),
        };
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
    'This is the last admin who can sign in and does not expire. First make another user an admin without an expiry.',
  );
}

/** @param keptMs the account's current expiry, which may stay although it has passed */
function requireFuture(expiresMs: number | null, nowMs: number, keptMs?: number | null): void {
  if (expiresMs === keptMs || !hasExpired({ expiresMs }, nowMs)) return;
  throw new AppError(
    'INVALID',
    'The expiry must be in the future. To end access now, disable the account.',
  );
}

/** The old and new values of changed fields. */
function difference(
  before: Pick<UserRow, 'role' | 'grants' | 'disabled' | 'expiresMs'>,
  after: Pick<UserRow, 'role' | 'grants' | 'disabled' | 'expiresMs'>,
): { before: object; after: object } {
  const keys = (['role', 'grants', 'disabled', 'expiresMs'] as const).filter(
    (key) => JSON.stringify(before[key]) !== JSON.stringify(after[key]),
  );
  const of = (values: typeof before) => Object.fromEntries(keys.map((key) => [key, values[key]]));
  return { before: of(before), after: of(after) };
}

function missing(): never {
  throw new AppError('NOT_FOUND', 'Account not found.');
}
