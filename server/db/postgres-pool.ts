import { Pool, type PoolClient } from 'pg';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { PostgresAddress } from './postgres-address';
import { openFailure } from './postgres-failure';
import { preflight } from './postgres-preflight';

export interface PostgresPoolOptions {
  readonly address: PostgresAddress;
  readonly clock: Clock;
  readonly log: Log;
  readonly statementLimitMs: number;
  /** Default 10. Three more are reserved for notifications, migrations and interactive lookups. */
  readonly connectionsMax: number;
}

/** The client-side grace period after the statement timeout, for an unresponsive server. */
const SILENCE_MS = 5_000;

/** A transaction that is idle for this long is rolled back, because it blocks others. */
const IDLE_LIMIT_MS = 10_000;

/** How long callers wait for an unavailable database, measured from the start of the outage. */
const OUTAGE_WAIT_MS = 2_000;
const CLOSE_TIMEOUT_MS = 10_000;
const RETRY_MS_MIN = 200;
const RETRY_MS_MAX = 5_000;

/**
 * A pool that survives PostgreSQL restarts and failovers. When one connection is lost, it discards
 * the others and polls until the server accepts writes.
 */
export class PostgresPool {
  state: 'open' | 'recovering' | 'closed' = 'open';
  version = '';
  /** The number of recovered outages. */
  losses = 0;

  readonly #options: PostgresPoolOptions;
  readonly #waitingForRecovery = new Set<() => void>();
  readonly #checkedOut = new Set<PoolClient>();
  #pool: Pool;
  #lostMs = 0;

  /** @throws {AppError} UNREACHABLE, or INVALID for an unsuitable database, with a suggested fix */
  static async open(options: PostgresPoolOptions): Promise<PostgresPool> {
    const pool = new PostgresPool(options);
    try {
      await pool.#check();
      return pool;
    } catch (error) {
      await pool.close();
      throw openFailure(options.address.name, error);
    }
  }

  private constructor(options: PostgresPoolOptions) {
    this.#options = options;
    this.#pool = this.#newPool();
  }

  get waiting(): number {
    return this.#pool.waitingCount + this.#waitingForRecovery.size;
  }

  /**
   * Checks out a connection, which the caller must return.
   * @throws {AppError} BUSY if none is available; UNREACHABLE if the pool is closed
   */
  async take(): Promise<PoolClient> {
    if (this.state === 'recovering') await this.#recovered();
    if (this.state === 'closed') throw closed(this.#options.address.name);
    try {
      const client = await this.#pool.connect();
      this.#checkedOut.add(client);
      return client;
    } catch (error) {
      if (messageOf(error) === POOL_EXHAUSTED) throw allTaken(error);
      this.lose(error);
      throw unreachableError(this.#options.address.name, error);
    }
  }

  /** @param isSpoilt whether the connection is lost or still in a transaction */
  give(client: PoolClient, isSpoilt: boolean): void {
    this.#checkedOut.delete(client);
    client.release(isSpoilt);
  }

  /** Marks the connection as unusable. */
  lose(error: unknown): void {
    if (this.state !== 'open') return;
    const { clock, log, address } = this.#options;
    log.warn('database connection lost, retrying', {
      database: address.name,
      reason: messageOf(error),
    });
    this.state = 'recovering';
    this.losses += 1;
    this.#lostMs = clock.nowMs();
    void this.#pool.end().catch(() => undefined);
    this.#pool = this.#newPool();
    this.#retry(0);
  }

  /** Waits for pending work, but not for a stuck transaction. */
  async close(): Promise<void> {
    this.state = 'closed';
    this.#wake();
    const patience = Promise.withResolvers<void>();
    const stop = this.#options.clock.after(CLOSE_TIMEOUT_MS, patience.resolve);
    await Promise.race([this.#pool.end(), patience.promise]);
    stop();
    for (const client of this.#checkedOut) void client.end();
  }

  #newPool(): Pool {
    const { address, connectionsMax, statementLimitMs } = this.#options;
    const pool = new Pool({
      ...address.config,
      max: connectionsMax,
      statement_timeout: statementLimitMs,
      query_timeout: statementLimitMs + SILENCE_MS,
      idle_in_transaction_session_timeout: IDLE_LIMIT_MS,
    });
    pool.on('error', (error) => {
      if (pool === this.#pool) this.lose(error);
    });
    return pool;
  }

  async #check(): Promise<void> {
    const client = await this.#pool.connect();
    let usable = false;
    try {
      this.version = `PostgreSQL ${await preflight(client, this.#options.address.name)}`;
      usable = true;
    } finally {
      client.release(!usable);
    }
  }

  #retry(delayMs: number): void {
    this.#options.clock.after(delayMs, () => void this.#tryAgain(delayMs));
  }

  async #tryAgain(delayMs: number): Promise<void> {
    if (this.state !== 'recovering') return;
    try {
      await this.#check();
      this.#recover();
    } catch (error) {
      const { log, address } = this.#options;
      log.debug('database still unreachable', { database: address.name, reason: messageOf(error) });
      this.#retry(Math.min(Math.max(delayMs * 2, RETRY_MS_MIN), RETRY_MS_MAX));
    }
  }

  #recover(): void {
    if (this.state !== 'recovering') return;
    const { clock, log, address } = this.#options;
    const tookMs = Math.round(clock.nowMs() - this.#lostMs);
    log.info('database connection restored', { database: address.name, tookMs });
    this.state = 'open';
    this.#wake();
  }

  #wake(): void {
    for (const wake of this.#waitingForRecovery) wake();
    this.#waitingForRecovery.clear();
  }

  async #recovered(): Promise<void> {
    const { clock, address } = this.#options;
    const leftMs = this.#lostMs + OUTAGE_WAIT_MS - clock.nowMs();
    if (leftMs > 0) {
      await new Promise<void>((resolve) => {
        const cancel = clock.after(leftMs, () => {
          this.#waitingForRecovery.delete(wake);
          resolve();
        });
        const wake = () => {
          cancel();
          resolve();
        };
        this.#waitingForRecovery.add(wake);
      });
    }
    if (this.state === 'recovering') throw unreachableError(address.name, undefined);
  }
}

/** pg-pool signals exhaustion only through this message. */
const POOL_EXHAUSTED = 'timeout exceeded when trying to connect';

function allTaken(cause: unknown): AppError {
  return new AppError('BUSY', 'all connections to the database are in use; try again', { cause });
}

function unreachableError(name: string, cause: unknown): AppError {
  return new AppError('BUSY', `the database at ${name} is not responding; try again`, { cause });
}

function closed(name: string): AppError {
  return new AppError('UNREACHABLE', `the database at ${name} is closed`);
}
