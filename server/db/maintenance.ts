import type { Clock } from '@/common/base/clock';
import { MINUTE_MS } from '@/common/base/duration';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';

export interface MaintenanceOptions {
  /** Runs one standalone statement with a timeout of `limitMs`. */
  readonly ask: <Row>(text: string, limitMs: number) => Promise<readonly Row[]>;
  /** The number of callers waiting for the connection. */
  readonly waiting: () => number;
  /** Whether the disk has space for maintenance. A failed write stops PostgreSQL. */
  readonly hasSpace: () => boolean;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Replaces the PostgreSQL background processes that PGlite lacks: checkpoints to bound WAL size and
 * recovery time, VACUUM to remove dead rows, and ANALYZE. Runs every `PERIOD_MS`, one statement at
 * a time, and defers to other queries for a limited time.
 */
export class Maintenance {
  /** The last measured size of tables, indexes and WAL. */
  sizeBytes: number | null = null;

  readonly #options: MaintenanceOptions;
  readonly #doneMs = new Map<string, number>();
  #sizeDueMs = Number.NEGATIVE_INFINITY;
  readonly #job: Job;

  constructor(options: MaintenanceOptions) {
    this.#options = options;
    this.#job = new Job({
      clock: options.clock,
      pauseMs: PERIOD_MS,
      run: () => this.#look(),
      onError: (reason) => options.log.warn('database maintenance failed', { reason }),
    });
    for (const { name } of TASKS) this.#doneMs.set(name, options.clock.nowMs());
  }

  /** Runs once, then periodically until stopped. */
  start(): Promise<void> {
    return this.#job.wake();
  }

  /** Does not wait for a running statement, which may take minutes. */
  stop(): void {
    void this.#job.stop();
  }

  async #look(): Promise<void> {
    const walBytes = await this.#measure();
    if (!this.#options.hasSpace()) return;
    for (const task of TASKS) {
      if (this.#job.signal.aborted) return;
      const elapsedMs = this.#options.clock.nowMs() - (this.#doneMs.get(task.name) ?? 0);
      if (!task.isDue(elapsedMs, walBytes)) continue;
      for (const statement of await this.#statements(task)) {
        await this.#run(task.name, statement);
      }
      this.#doneMs.set(task.name, this.#options.clock.nowMs());
    }
  }

  /** Returns the WAL written since the last checkpoint, and occasionally updates the total size. */
  async #measure(): Promise<number> {
    const { ask, clock } = this.#options;
    if (clock.nowMs() >= this.#sizeDueMs) {
      const [size] = await ask<{ sizeBytes: number }>(SIZE, TASK_LIMIT_MS);
      this.sizeBytes = size?.sizeBytes ?? null;
      this.#sizeDueMs = clock.nowMs() + SIZE_PERIOD_MS;
    }
    const [wal] = await ask<{ walBytes: number }>(WAL, TASK_LIMIT_MS);
    return wal?.walBytes ?? 0;
  }

  async #statements(task: Task): Promise<readonly string[]> {
    if ('statements' in task) return task.statements;
    const tables = await this.#options.ask<{ name: string }>(tablesWhere(task.of), TASK_LIMIT_MS);
    return tables.map(({ name }) => onTable(task.command, name));
  }

  async #run(task: string, statement: string): Promise<void> {
    await this.#quietMoment();
    if (this.#job.signal.aborted) return;
    const { ask, clock, log } = this.#options;
    const startedMs = clock.nowMs();
    await ask(statement, TASK_LIMIT_MS);
    const tookMs = Math.round(clock.nowMs() - startedMs);
    log.debug('database maintenance', { chore: task, statement, tookMs });
  }

  async #quietMoment(): Promise<void> {
    for (let tries = 0; tries < QUIET_TRIES_MAX; tries += 1) {
      if (this.#job.signal.aborted || this.#options.waiting() === 0) return;
      await new Promise<void>((resolve) => {
        this.#options.clock.after(QUIET_DELAY_MS, resolve);
      });
    }
  }
}

type Task = {
  readonly name: string;
  isDue(elapsedMs: number, walBytes: number): boolean;
} & (
  | { readonly statements: readonly string[] }
  /** For each table whose row in `pg_class` meets a condition. */
  | { readonly command: string; readonly of: string }
);

const MEGABYTE = 1024 * 1024;
/** One cheap statement each; at 10 MB/s the WAL grows by 100 MB in between. */
const PERIOD_MS = 10_000;
const SIZE_PERIOD_MS = MINUTE_MS;
const TASK_LIMIT_MS = 5 * MINUTE_MS;
const QUIET_DELAY_MS = 100;
const QUIET_TRIES_MAX = 50;

/** Small tables with frequent updates or short-lived rows. */
const HOT_TABLES = ['Node', 'AgentEpoch', 'NodeCollector', 'NodeCheck', 'SampleJournal'];

/** A checkpoint itself writes a few hundred bytes, so less than this counts as idle. */
const WAL_BYTES_IDLE = 4096;

const TASKS: readonly Task[] = [
  {
    name: 'checkpoint',
    isDue: (elapsedMs, walBytes) =>
      walBytes >= 64 * MEGABYTE || (elapsedMs >= 5 * MINUTE_MS && walBytes > WAL_BYTES_IDLE),
    statements: ['CHECKPOINT'],
  },
  {
    name: 'vacuum hot tables',
    isDue: (elapsedMs) => elapsedMs >= 60 * MINUTE_MS,
    statements: HOT_TABLES.map((table) => onTable('VACUUM (ANALYZE)', table)),
  },
  {
    name: 'vacuum all tables',
    isDue: (elapsedMs) => elapsedMs >= 24 * 60 * MINUTE_MS,
    command: 'VACUUM (ANALYZE)',
    of: 'TRUE',
  },
  {
    // PostgreSQL keeps plans for a small table until it is analysed.
    name: 'analyze tables that grew',
    isDue: (_, walBytes) => walBytes > WAL_BYTES_IDLE,
    command: 'ANALYZE',
    of: 'pg_stat_get_live_tuples(oid) > 2 * reltuples + 200',
  },
  {
    // Vacuuming a large fleet's whole hour would block queries for seconds.
    name: 'vacuum the journal',
    isDue: (elapsedMs) => elapsedMs >= MINUTE_MS,
    command: 'VACUUM (TRUNCATE false)',
    of: `relname = 'SampleQueue' AND pg_stat_get_dead_tuples(oid) > 1000 OR
      relname = 'SampleJournal' AND
      pg_stat_get_dead_tuples(reltoastrelid) + pg_stat_get_ins_since_vacuum(reltoastrelid) > 10000`,
  },
];

function onTable(command: string, table: string): string {
  return `${command} "${table.replaceAll('"', '""')}"`;
}

const WAL = `SELECT pg_wal_lsn_diff(pg_current_wal_insert_lsn(), redo_lsn)::float8 AS "walBytes"
  FROM pg_control_checkpoint()`;

const SIZE = `SELECT (pg_database_size(current_database())
    + (SELECT coalesce(sum(size), 0) FROM pg_ls_waldir()))::float8 AS "sizeBytes"`;

function tablesWhere(condition: string): string {
  return `SELECT relname::text AS name FROM pg_class
    WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND (${condition}) ORDER BY relname`;
}
