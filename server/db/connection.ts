import { AsyncLocalStorage } from 'node:async_hooks';
import { AppError } from '@/common/base/errors';
import type { StatementResult } from './thread-message';

/** Exclusive use of a connection. */
export interface Session {
  query(text: string, values: readonly unknown[], limitMs?: number): Promise<StatementResult>;
  /** Runs statements without parameters and returns the last result. */
  script(text: string, limitMs?: number): Promise<StatementResult>;
}

/** A session that must be ended to release the connection. */
export interface OpenSession extends Session {
  end(): void;
}

/** Provides sessions on a single connection or a pool. */
export interface Connection {
  /** The number of callers waiting for a session. */
  readonly waiting: number;
  /**
   * @throws {Error} inside a transaction, where it would deadlock
   * @throws {AppError} BUSY while the database is unreachable
   */
  begin(): Promise<OpenSession>;
  run<Result>(work: (session: Session) => Promise<Result>): Promise<Result>;
  /** Runs `work` and prevents it from requesting a second session. */
  guarded<Result>(work: () => Promise<Result>): Promise<Result>;
}

/** The transactions around the current code, of all connections. */
const transactions = new AsyncLocalStorage<readonly { scope: TransactionScope; open: boolean }[]>();

/** Detects requests for another session from inside a transaction. */
export class TransactionScope {
  /** @throws {Error} if called from unfinished work inside `run` */
  assertOutside(): void {
    const isInside = transactions.getStore()?.some(({ scope, open }) => open && scope === this);
    if (isInside) throw new Error(WOULD_WAIT_FOR_ITSELF);
  }

  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    const outer = transactions.getStore()?.filter(({ open }) => open) ?? [];
    const transaction = { scope: this, open: true };
    try {
      return await transactions.run([...outer, transaction], work);
    } finally {
      transaction.open = false;
    }
  }
}

/** Runs `work` in a session. */
export async function withSession<Result>(
  connection: Pick<Connection, 'begin'>,
  work: (session: Session) => Promise<Result>,
): Promise<Result> {
  const session = await connection.begin();
  try {
    return await work(session);
  } finally {
    session.end();
  }
}

/** PostgreSQL answers the COMMIT of a failed transaction with ROLLBACK and no error. */
export function assertCommitted({ command }: StatementResult): void {
  if (command !== 'COMMIT') throw new AppError('INVALID', UNDONE);
}

const UNDONE = 'the transaction was rolled back instead of committed: an earlier statement failed';
const WOULD_WAIT_FOR_ITSELF =
  'deadlock: a statement ran outside the open transaction; use the sql that transaction() passes to its callback';
