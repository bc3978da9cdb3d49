import { createHash, randomBytes, randomUUID, timingSafeEqual } from 'node:crypto';
import { DEFAULT_INSTALLATION, hostCommand, type Installation } from '@/common/admin/installation';
import type { SetUpRequest, User } from '@/common/admin/user';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Database } from '@/server/db/database';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import { addFirstAdmin, addPassword, lockUserTable } from '../users/user-store';
import type { PasswordHash } from './password-hash';
import { checkPassword } from './password-rules';

export interface SetUpServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly timeline: TimelineService;
  readonly audit: AuditService;
  readonly passwords: PasswordHash;
  readonly installation?: Installation | undefined;
}

const CODE_LIFE_MS = 60 * 60_000;
const GUESSES_MAX = 10;

/**
 * Creates the first admin with the one-time code from the server's console. There is no default
 * password or open registration.
 */
export function createSetUpService(deps: SetUpServiceDeps) {
  const { database, clock, timeline, audit, passwords, installation = DEFAULT_INSTALLATION } = deps;
  let open: { digest: Buffer; untilMs: number; guessesLeft: number } | undefined;

  const isNeeded = async () => (await database.prisma.user.count()) === 0;

  function check(code: string): void {
    const known = open;
    const right = known !== undefined && timingSafeEqual(known.digest, digestOf(code));
    if (known !== undefined && !right) known.guessesLeft -= 1;
    if (known === undefined || !right || known.guessesLeft <= 0 || clock.nowMs() > known.untilMs) {
      throw new AppError(
        'FORBIDDEN',
        `This setup code is invalid, used or expired. Run "${hostCommand(installation, 'opsbro server setup-link')}" to print a new link.`,
      );
    }
  }

  return {
    async state(): Promise<{ needed: boolean }> {
      return { needed: await isNeeded() };
    },

    /**
     * Issues a code that replaces the previous one and is shown only on the server's console.
     * `undefined` if an account already exists.
     */
    async issueCode(): Promise<string | undefined> {
      if (!(await isNeeded())) return undefined;
      const code = randomBytes(20).toString('base64url');
      open = {
        digest: digestOf(code),
        untilMs: clock.nowMs() + CODE_LIFE_MS,
        guessesLeft: GUESSES_MAX,
      };
      return code;
    },

    /**
     * @throws {AppError} CONFLICT if an account exists; FORBIDDEN for a wrong, used or expired
     *   code; INVALID for a weak password
     */
    async createFirstAdmin(wanted: SetUpRequest, address: string): Promise<User> {
      if (!(await isNeeded())) throw alreadySetUp();
      check(wanted.code);
      checkPassword(wanted.password, wanted);
      const password = await passwords.hash(wanted.password);
      const id = randomUUID();
      const email = wanted.email.toLowerCase();
      await database.transaction(async (sql) => {
        // Otherwise two concurrent requests could both find no users.
        await lockUserTable(sql);
        const affected = await addFirstAdmin(sql, id, wanted.name, email);
        if (affected === 0) throw alreadySetUp();
        await addPassword(sql, randomUUID(), id, password);
        await audit.record(sql, {
          by: { name: email, address },
          action: 'user.set-up',
          target: `user:${id}`,
          targetName: wanted.name,
          after: { email, role: 'admin' },
        });
      });
      open = undefined;
      const text = `${wanted.name} became the first admin`;
      await timeline.record({ kind: 'user-created', nodeId: null, actor: wanted.name, text });
      return { id, name: wanted.name, email, role: 'admin', grants: [] };
    },
  };
}

function alreadySetUp(): AppError {
  return new AppError('CONFLICT', 'This server is already set up. Sign in instead.');
}

function digestOf(code: string): Buffer {
  return createHash('sha256').update(code).digest();
}
