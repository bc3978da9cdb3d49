import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { assertCommitted, type Connection, type Session } from './connection';
import type { Sql } from './database';
import { type EntityScope, entitiesOf } from './entities';
import type { PrismaClient } from './generated/client';
import { sqlOf } from './session-sql';

export interface TransactionDeps {
  readonly connection: Connection;
  readonly prismaClient: PrismaClient;
  readonly clock: Clock;
  /** The time limit from BEGIN to COMMIT, since an idle transaction blocks others. */
  readonly limitMs: number;
}

/**
 * Acquires a session and runs a transaction in it.
 * @throws the errors of `inTransaction`; AppError BUSY if it timed out and was rolled back;
 *   AppError INVALID if `work` ignored a failed Prisma call or left one running
 */
export async function runTransaction<Result>(
  { connection, prismaClient, clock, limitMs }: TransactionDeps,
  work: (sql: Sql) => Promise<Result>,
): Promise<Result> {
  const session = await connection.begin();
  const expired = Promise.withResolvers<never>();
  const stop = clock.after(limitMs, () => expired.reject(tooLong(limitMs)));
  let over = false;
  const scope: EntityScope = {
    async run(text, values) {
      if (over) throw new Error('the transaction is already closed');
      return await session.query(text, values);
    },
    incomplete: 0,
  };
  const sql: Sql = { ...sqlOf({ query: scope.run }), prisma: entitiesOf(prismaClient, scope) };
  async function bounded(): Promise<Result> {
    const result = await Promise.race([work(sql), expired.promise]);
    if (scope.incomplete > 0) throw new AppError('INVALID', INCOMPLETE);
    return result;
  }
  try {
    return await inTransaction(session, () =>
      connection.guarded(bounded).finally(() => {
        over = true;
      }),
    );
  } finally {
    stop();
    session.end();
  }
}

/**
 * Runs `work` between BEGIN and COMMIT.
 * @throws errors from `work`, after a ROLLBACK; errors from COMMIT (deferred constraints); AppError
 *   INVALID if `work` ignored a failed statement, which aborted the transaction
 */
export async function inTransaction<Result>(
  session: Session,
  work: () => Promise<Result>,
): Promise<Result> {
  await session.script('BEGIN');
  let result: Result;
  try {
    result = await work();
  } catch (error) {
    await rollBack(session);
    throw error;
  }
  assertCommitted(await session.script('COMMIT'));
  return result;
}

/** Does not throw: a thread that was lost has rolled back already. */
async function rollBack(session: Session): Promise<void> {
  await session.script('ROLLBACK').catch(() => undefined);
}

function tooLong(limitMs: number): AppError {
  return new AppError(
    'BUSY',
    `a transaction took longer than ${limitMs / 1000} s and was rolled back; try again`,
  );
}

const INCOMPLETE =
  'the transaction was rolled back instead of committed: a Prisma call failed or was not awaited';
