import {
  type Connection,
  type OpenSession,
  type Session,
  TransactionScope,
  withSession,
} from './connection';
import type { PostgresPool } from './postgres-pool';
import { postgresSession } from './postgres-session';

export interface PostgresConnectionDeps {
  readonly pool: PostgresPool;
  readonly limitMs: number;
}

/** Checks out a pooled connection per statement or transaction. */
export class PostgresConnection implements Connection {
  readonly #deps: PostgresConnectionDeps;
  readonly #scope = new TransactionScope();

  constructor(deps: PostgresConnectionDeps) {
    this.#deps = deps;
  }

  get waiting(): number {
    return this.#deps.pool.waiting;
  }

  async begin(): Promise<OpenSession> {
    // Enough nested checkouts would deadlock the pool.
    this.#scope.assertOutside();
    const { pool, limitMs } = this.#deps;
    const client = await pool.take();
    return postgresSession({
      client,
      limitMs,
      onLost: (error) => pool.lose(error),
      release: (isLost) => pool.give(client, isLost),
    });
  }

  run<Result>(work: (session: Session) => Promise<Result>): Promise<Result> {
    return withSession(this, work);
  }

  guarded<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#scope.run(work);
  }
}
