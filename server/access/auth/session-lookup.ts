import { GRANTS, ROLES, type User } from '@/common/admin/user';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Actor } from '@/server/platform/actor';
import { SEEN_EVERY_MS, SESSION_IDLE_MS_MAX, type SessionStore } from './session-store';

/** An authenticated user and the session's wall-clock expiry. */
export interface AuthenticatedSession {
  readonly actor: Actor;
  readonly untilMs: number;
}

/** The library's session result. Type inference fails because its options are built elsewhere. */
export interface FoundSession {
  readonly session: {
    readonly id: string;
    readonly createdAt: Date;
    /** The last use. */
    readonly updatedAt: Date;
    readonly expiresAt: Date;
    readonly provenAt?: Date | null | undefined;
  };
  readonly user: FoundUser;
}

export interface FoundUser {
  readonly id: string;
  readonly name: string;
  readonly email: string;
  readonly role?: unknown;
  readonly grants?: unknown;
  readonly disabledAt?: Date | null | undefined;
  readonly expiresAt?: Date | null | undefined;
}

interface RecognitionDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly sessions: SessionStore;
}

/** Finds a session's user, and ends sessions that are idle or belong to a disabled or expired account. */
export function createSessionLookup({ clock, log, sessions }: RecognitionDeps) {
  /** A write failure, such as a full disk, must not block read access. */
  async function seen(id: string, address: string, nowMs: number): Promise<void> {
    await sessions.seen(id, address, nowMs).catch((error: unknown) => {
      log.warn('failed to record session use', { reason: messageOf(error) });
    });
  }

  return async ({ session, user }: FoundSession, address: string) => {
    const nowMs = clock.wallMs();
    const seenMs = session.updatedAt.getTime();
    const untilMs = Math.min(
      seenMs + SESSION_IDLE_MS_MAX,
      session.expiresAt.getTime(),
      user.expiresAt?.getTime() ?? Number.POSITIVE_INFINITY,
    );
    if (untilMs <= nowMs || (user.disabledAt ?? null) !== null) return undefined;
    if (nowMs - seenMs > SEEN_EVERY_MS) await seen(session.id, address, nowMs);
    const provenMs = (session.provenAt ?? session.createdAt).getTime();
    const source = { kind: 'browser', sessionId: session.id, provenMs } as const;
    return {
      actor: { user: userOf(user), source, address },
      untilMs,
    } satisfies AuthenticatedSession;
  };
}

/** An unknown role becomes the least privileged one, and unknown grants are dropped. */
export function userOf({ id, name, email, role, grants }: FoundUser): User {
  const given: readonly unknown[] = Array.isArray(grants) ? grants : [];
  return {
    id,
    name,
    email,
    role: ROLES.find((one) => one === role) ?? 'viewer',
    grants: GRANTS.filter((grant) => given.includes(grant)),
  };
}
