import { AppError } from '@/common/base/errors';
import {
  type Connection,
  type OpenSession,
  type Session,
  TransactionScope,
  withSession,
} from './connection';
import { LockQueue } from './lock-queue';
import type { PgliteEngine } from './pglite-engine';
import type { ThreadRequest } from './thread-message';
import { toMessage } from './values';

/**
 * Serialises statements and transactions on the embedded database's single connection.
 * `statementLimitMs` is the statement timeout.
 */
export class PgliteConnection implements Connection {
  readonly #engine: PgliteEngine;
  readonly #statementLimitMs: number;
  readonly #turns = new LockQueue();
  readonly #scope = new TransactionScope();

  constructor(engine: PgliteEngine, statementLimitMs: number) {
    this.#engine = engine;
    this.#statementLimitMs = statementLimitMs;
  }

  get waiting(): number {
    return this.#turns.waiting;
  }

  async begin(): Promise<OpenSession> {
    this.#scope.assertOutside();
    await this.#turns.begin();
    await this.#engine.recovered();
    return this.#session();
  }

  run<Result>(work: (session: Session) => Promise<Result>): Promise<Result> {
    return withSession(this, work);
  }

  guarded<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#scope.run(work);
  }

  #session(): OpenSession {
    const engine = this.#engine;
    const { generation } = engine;
    const order = new LockQueue();
    let ended = false;
    const ask = (request: ThreadRequest, limitMs = this.#statementLimitMs) =>
      order.run(() => {
        if (ended) throw new Error('the transaction is already closed');
        if (engine.generation !== generation || engine.state === 'recovering') throw lost();
        return engine.ask(request, limitMs);
      });
    return {
      query: (text, values, limitMs) =>
        ask({ kind: 'query', text, values: values.map(toMessage) }, limitMs),
      script: (text, limitMs) => ask({ kind: 'script', text }, limitMs),
      end: () => {
        if (ended) return;
        ended = true;
        void order.run(async () => this.#turns.end());
      },
    };
  }
}

/** The error for a transaction lost with its thread. */
function lost(): AppError {
  return new AppError('BUSY', 'the transaction was lost when the database reopened; try again');
}
