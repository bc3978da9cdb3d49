import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';
import { exemptFromGuard } from './leaks/owner';
import type { TestDatabase } from './test-database';

interface Pooled {
  readonly database: TestDatabase;
  /** `schemaOf` when it was opened. */
  readonly schema: string;
}

/** Keeps one embedded database open between tests, because opening and closing one costs 1 s. */
export class DatabasePool {
  readonly #open: (clock: Clock) => Promise<TestDatabase>;
  #idle: Pooled | undefined;
  #hasPooled = false;

  constructor(open: (clock: Clock) => Promise<TestDatabase>) {
    this.#open = open;
  }

  /**
   * An empty database that returns to the pool when it is closed.
   * @returns undefined if it is in use
   */
  async lease(): Promise<TestDatabase | undefined> {
    if (this.#hasPooled && this.#idle === undefined) return undefined;
    this.#hasPooled = true;
    const idle = this.#idle;
    this.#idle = undefined;
    const pooled = idle ?? (await this.#create());
    return leased(pooled.database, () => this.#release(pooled));
  }

  async #create(): Promise<Pooled> {
    using _ = exemptFromGuard();
    const database = await this.#open(exemptClock);
    return { database, schema: await schemaOf(database) };
  }

  /** Discards a database that a test has altered or crashed. */
  async #release(pooled: Pooled): Promise<void> {
    const { database, schema } = pooled;
    const { state, restarts } = database.health();
    if (state === 'open' && restarts === 0 && (await schemaOf(database)) === schema) {
      await database.query('RESET ALL');
      await database.reset();
      this.#idle = pooled;
    } else {
      this.#hasPooled = false;
      await database.close();
    }
  }
}

/** For the maintenance timers, which outlive tests. */
const exemptClock: Clock = {
  ...systemClock,
  after(delayMs, callback) {
    using _ = exemptFromGuard();
    return systemClock.after(delayMs, callback);
  },
};

/** Changes with any table, column, index, constraint, trigger or function. */
async function schemaOf(database: TestDatabase): Promise<string> {
  const versions = ['pg_attribute', 'pg_type', 'pg_index', 'pg_constraint', 'pg_trigger', 'pg_proc']
    .map((catalog) => `SELECT count(*)::text, sum(xmin::text::int8)::text FROM ${catalog}`)
    .join(' UNION ALL ');
  return JSON.stringify((await database.query(versions)).rows);
}

/** Behaves as a closed database after `close`, so that it cannot write into a later test. */
function leased(database: TestDatabase, release: () => Promise<void>): TestDatabase {
  let closing: Promise<void> | undefined;
  function open(): TestDatabase {
    if (closing !== undefined) throw new AppError('UNREACHABLE', 'the database is closed');
    return database;
  }
  function close(): Promise<void> {
    closing ??= release();
    return closing;
  }
  return {
    ...database,
    prisma: new Proxy(database.prisma, { get: (_, key) => Reflect.get(open().prisma, key) }),
    prismaClient: new Proxy(database.prismaClient, {
      get: (_, key) => Reflect.get(open().prismaClient, key),
    }),
    query: async (text, values) => await open().query(text, values),
    transaction: async (work) => await open().transaction(work),
    reset: async () => await open().reset(),
    health: () => ({ ...database.health(), ...(closing && { state: 'closed' }) }),
    close,
    [Symbol.asyncDispose]: close,
  };
}
