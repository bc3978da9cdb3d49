import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import { parseReplacement, type Replacement } from './journal-replacement';
import { REPLACED_TOPIC, ROW_TOPIC, type SampleJournal } from './sample-journal';

export interface JournalFollowerDeps {
  readonly database: Database;
  readonly journal: Pick<SampleJournal, 'read' | 'follow'>;
  /** Rebuilds memory from the journal. */
  readonly rebuild: () => Promise<void>;
  readonly clock: Clock;
  readonly log: Log;
  /** Serialises work with sealing and checkpoints. */
  readonly exclusive: (work: () => Promise<void>) => Promise<void>;
  /** Releases samples before `hour` that another server has sealed. Defaults to all due hours. */
  readonly releaseSealed: (hour: number | undefined) => Promise<void>;
}

const CHECK_MS = 10_000;
/** Snapshots occasionally reload sealed samples, which is harmless until the next release. */
const CHECKS_PER_RELEASE = 6;
const ROWS_AT_ONCE = 16;
const SEALED_TOPIC = 'sealed';

/**
 * Synchronises memory with the shared journal. Announced rows are read immediately, and missed ones
 * are found by comparing IDs every `CHECK_MS`.
 */
export class JournalFollower {
  readonly #deps: JournalFollowerDeps;
  readonly #job: Job;
  readonly #cancels: Cancel[] = [];
  #announced: number[] = [];
  #reading: Promise<void> | undefined;
  #checks = 0;

  constructor(deps: JournalFollowerDeps) {
    this.#deps = deps;
    this.#job = new Job({ clock: deps.clock, pauseMs: CHECK_MS, run: () => this.#checkAgain() });
  }

  start(): void {
    const { channel } = this.#deps.database;
    if (!channel.isShared) return;
    const missed = () => void this.check();
    this.#cancels.push(
      channel.follow(ROW_TOPIC, { receive: (body) => this.#onRow(Number(body)), missed }),
      channel.follow(REPLACED_TOPIC, {
        receive: (body) => void this.check(parseReplacement(body)),
        missed: () => undefined,
      }),
      channel.follow(SEALED_TOPIC, {
        receive: (body) => void this.#release(Number(body)),
        missed: () => void this.#release(undefined),
      }),
    );
    this.#job.start();
  }

  /** Announces that the hours before `hour`, which may be infinite, are sealed. */
  publishSealed(hour: number): void {
    this.#deps.database.channel.publish(SEALED_TOPIC, String(hour));
  }

  /** Compares memory with the journal. */
  async check(replaced?: Replacement): Promise<void> {
    const { journal, exclusive, rebuild, log } = this.#deps;
    const follow = async () => {
      if ((await journal.follow(replaced)) === 'same') return;
      log.info('journal reloaded');
      await rebuild();
    };
    await this.#attempt('failed to follow the journal', () => exclusive(follow));
  }

  async stop(): Promise<void> {
    for (const cancel of this.#cancels) cancel();
    await Promise.all([this.#job.stop(), this.#reading]);
  }

  async #checkAgain(): Promise<void> {
    await this.check();
    this.#checks += 1;
    if (this.#checks % CHECKS_PER_RELEASE === 0) await this.#release(undefined);
  }

  #onRow(id: number): void {
    if (Number.isSafeInteger(id)) this.#announced.push(id);
    this.#reading ??= this.#readAnnounced().finally(() => {
      this.#reading = undefined;
    });
  }

  async #readAnnounced(): Promise<void> {
    while (this.#announced.length > 0 && !this.#job.signal.aborted) {
      const ids = this.#announced.splice(0, ROWS_AT_ONCE);
      await this.#attempt('failed to read journal rows', async () => {
        // Missing rows were replaced by a snapshot before they could be read.
        if (!(await this.#deps.journal.read(ids))) void this.check();
      });
    }
  }

  async #release(hour: number | undefined): Promise<void> {
    const { exclusive, releaseSealed } = this.#deps;
    await this.#attempt('failed to release sealed samples', () =>
      exclusive(() => releaseSealed(hour)),
    );
  }

  async #attempt(what: string, work: () => Promise<void>): Promise<void> {
    if (this.#job.signal.aborted) return;
    try {
      await work();
    } catch (error) {
      this.#deps.log.warn(what, { reason: messageOf(error) });
    }
  }
}
