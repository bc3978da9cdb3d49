import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Connection, Session } from './connection';
import type { Sql, SqlValue } from './database';
import { sqlOf } from './session-sql';
import type { StatementResult } from './thread-message';

export interface TransactionDeps {
  readonly connection: Connection;
  readonly clock: Clock;
  /** The time limit from BEGIN to COMMIT, since an idle transaction blocks others. */
  readonly limitMs: number;
}

/**
 * Acquires a session and runs a transaction in it.
 * @throws the errors of `inTransaction`; AppError BUSY if it timed out and was rolled back
 */
export async function runTransaction<Result>(
  { connection, clock, limitMs }: TransactionDeps,
  work: (sql: Sql) => Promise<Result>,
): Promise<Result> {
  const session = await connection.begin();
  const expired = Promise.withResolvers<never>();
  const stop = clock.after(limitMs, () => expired.reject(tooLong(limitMs)));
  let over = false;
  const open = sqlOf(session);
  const sql: Sql = {
    async query<Row>(text: string, values: readonly SqlValue[] = []) {
      if (over) throw new Error('the transaction is already closed');
      return await open.query<Row>(text, values);
    },
  };
  const bounded = () => Promise.race([work(sql), expired.promise]);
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

/** PostgreSQL answers the COMMIT of a failed transaction with ROLLBACK and no error. */
export function assertCommitted({ command }: StatementResult): void {
  if (command !== 'COMMIT') throw new AppError('INVALID', UNDONE);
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

const UNDONE = 'the transaction was rolled back instead of committed: an earlier statement failed';
