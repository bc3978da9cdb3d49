import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { LoginLimiter } from './login-limiter';

export interface SignInJournalDeps {
  readonly database: Database;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  readonly bus: Bus;
  readonly limiter: LoginLimiter;
  readonly log: Log;
}

/** The sign-in method. */
export type SignInBy = 'password' | 'password-and-code' | 'provider';

export type SignInJournal = ReturnType<typeof createSignInJournal>;

/** Only the first and the last permitted failed attempt on an account are audited. */
const LAST_TRY = 10;

/**
 * Audits the authentication library's actions after it commits them. A failed write is logged, not
 * shown to the user.
 */
export function createSignInJournal(deps: SignInJournalDeps) {
  const { database, audit, timeline, bus, limiter, log } = deps;

  const attempt = async (what: string, work: () => Promise<void>) => {
    await work().catch((error: unknown) => {
      log.error('failed to write to the audit log', { what, reason: messageOf(error) });
    });
  };

  const onAccount = (action: string) => (by: Actor) =>
    attempt(action, () =>
      audit.recordAlone({ by, action, target: `user:${by.user.id}`, targetName: by.user.name }),
    );

  return {
    signedIn: (by: Actor, how: SignInBy) =>
      attempt('user.sign-in', async () => {
        const { id, name } = by.user;
        const change = { by, target: `user:${id}`, targetName: name, after: { by: how } };
        await audit.recordAlone({ ...change, action: 'user.sign-in' });
        const text = `${name} signed in`;
        await timeline.record({ kind: 'user-signed-in', nodeId: null, actor: name, text });
      }),

    /** Attempts on unknown accounts are not recorded, because they are unbounded. */
    refused: (email: string, address: string, what: 'password' | 'code') =>
      attempt('user.sign-in-refused', async () => {
        const refusals = await limiter.refuse(email);
        const tries = await limiter.triesOf(email);
        if (refusals !== 1 && tries !== LAST_TRY) return;
        const user = await database.prisma.user.findFirst({
          where: { email: email.toLowerCase() },
        });
        if (user === null) return;
        await audit.recordAlone({
          by: { name: email, address },
          action: 'user.sign-in-refused',
          target: `user:${user.id}`,
          targetName: user.name,
          after: { tries, what },
        });
      }),

    /** Closes connections authenticated with the old password. */
    async passwordChanged(by: Actor): Promise<void> {
      bus.publish({ kind: 'access', userId: by.user.id });
      await onAccount('user.password')(by);
    },

    twoFactorOn: onAccount('two-factor.on'),
    twoFactorOff: onAccount('two-factor.off'),
    backupCodes: onAccount('two-factor.backup-codes'),
  };
}
