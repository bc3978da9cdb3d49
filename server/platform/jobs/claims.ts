import type { Cancel, Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Database, Sql } from '@/server/db/database';
import { ClaimStore } from './claim-store';

/** A server's lease on a singleton job. */
export interface Claim {
  /** May be stale if another server has just taken over; see `assertHeld`. */
  readonly isHeld: boolean;
  /**
   * Blocks takeover until the transaction ends.
   * @throws {AppError} BUSY if another server has taken over
   */
  assertHeld(sql: Sql): Promise<void>;
}

export interface ClaimsDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
}

/** The embedded database has one server, which holds all claims. */
export const HELD: Claim = { isHeld: true, assertHeld: async () => undefined };

const POLL_INTERVAL_MS = 2_000;
const TOPIC = 'claims';

/**
 * Elects one server for singleton jobs: sealing, staleness detection and backups. The holder renews
 * a row every `POLL_INTERVAL_MS`. After `LEASE_MS` without renewal, by the database's clock, another takes
 * over: at most 8 s after kill -9. A clean stop releases claims immediately.
 */
export class Claims {
  readonly #deps: ClaimsDeps;
  readonly #store: ClaimStore;
  readonly #renewal: Job;
  readonly #jobs = new Set<string>();
  #held: ReadonlySet<string> = new Set();
  #unfollow: Cancel = () => undefined;

  constructor(deps: ClaimsDeps) {
    this.#deps = deps;
    this.#store = new ClaimStore(deps.database, deps.database.channel.id);
    this.#renewal = new Job({
      clock: deps.clock,
      pauseMs: POLL_INTERVAL_MS,
      run: () => this.#renew(),
      onError: (reason) => {
        deps.log.warn('failed to renew job leases', { reason });
        this.#held = new Set();
      },
    });
  }

  /** Starts competing for a job. */
  claim(job: string): Claim {
    const { database } = this.#deps;
    if (!database.channel.isShared) return HELD;
    this.#jobs.add(job);
    const isHeld = () => this.#held.has(job);
    return {
      get isHeld() {
        return isHeld();
      },
      assertHeld: async (sql) => {
        if (await this.#store.lock(sql, job)) return;
        this.#held = new Set([...this.#held].filter((held) => held !== job));
        throw new AppError('BUSY', `another server has taken over the job “${job}”`);
      },
    };
  }

  /**
   * Runs `work` if this server holds the job.
   * @returns whether it ran
   */
  async whenHeld(job: string, work: (claim: Claim) => Promise<void>): Promise<boolean> {
    const claim = this.claim(job);
    if (!claim.isHeld) return false;
    await work(claim);
    return true;
  }

  /** Runs one round, then repeats until stopped. */
  async start(): Promise<void> {
    const { channel } = this.#deps.database;
    if (!channel.isShared) return;
    const look = () => void this.#renewal.wake();
    this.#unfollow = channel.follow(TOPIC, { receive: look, missed: look });
    await this.#renewal.wake();
  }

  /** Releases all claims. */
  async stop(): Promise<void> {
    this.#unfollow();
    await this.#renewal.stop();
    if (this.#held.size === 0) return;
    this.#held = new Set();
    await this.#store.giveBack().catch((error: unknown) => {
      this.#deps.log.warn('failed to release job leases', { reason: messageOf(error) });
    });
    this.#deps.database.channel.publish(TOPIC, '');
  }

  async #renew(): Promise<void> {
    const { log } = this.#deps;
    const held = new Set(await this.#store.claim([...this.#jobs]));
    for (const job of held) if (!this.#held.has(job)) log.info('job lease acquired', { job });
    for (const job of this.#held) if (!held.has(job)) log.warn('job lease lost', { job });
    this.#held = held;
  }
}
