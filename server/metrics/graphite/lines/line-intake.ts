import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import { commitSamples } from '../../storage/commit-samples';
import type { ReceivedCounts } from '../../storage/received-counts';
import { addRejectionCounts } from '../../storage/sample-intake';
import type { SampleStore } from '../../storage/sample-store';
import { LineBatch } from './line-batch';
import { NAMELESS } from './line-name';
import type { LineListener } from './line-reader';
import { resolveLines, sourceIdOf } from './resolve-lines';

export interface LineIntakeDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly store: Pick<SampleStore, 'resolveAll' | 'signs' | 'prepare' | 'journal' | 'apply'>;
  /** Counts of written lines, and of rejected lines by reason. */
  readonly counts: ReceivedCounts;
}

/** A batch is written when it reaches this size, or after the delay. */
const LINES_AT_ONCE = 50_000;
const WAIT_MS = 200;
/** Above this, reading pauses until a write completes. */
const LINES_MAX = 150_000;
const RETRY_MS = 1_000;
const LOG_INTERVAL_MS = 60_000;

/** Writes lines in arrival order and signals backpressure. */
export class LineIntake implements LineListener {
  readonly #deps: LineIntakeDeps;
  readonly #onFull: (isFull: boolean) => void;
  #batch = new LineBatch();
  /** Keyed by the first name component. Valid until the next write, since series may be deleted. */
  readonly #signs = new Map<string, Map<string, number>>();
  #writing: Promise<void> | undefined;
  #cancel: Cancel | undefined;
  #isFinishing = false;
  #loggedMs = Number.NEGATIVE_INFINITY;

  /** @param onFull called to pause and resume reading */
  constructor(deps: LineIntakeDeps, onFull: (isFull: boolean) => void) {
    this.#deps = deps;
    this.#onFull = onFull;
  }

  take(name: string, value: number, seconds: number): void {
    const atMs =
      seconds === -1 ? Math.round(this.#deps.clock.wallMs()) : Math.round(seconds * 1_000);
    const id = this.#idOf(name);
    if (id === undefined) this.#batch.unresolved.push({ name, atMs, value });
    else this.#batch.add(id, atMs, value);
    if (this.#batch.size === 1) this.#cancel = this.#deps.clock.after(WAIT_MS, () => this.#begin());
    if (this.#batch.size === LINES_AT_ONCE) this.#begin();
    if (this.#batch.size === LINES_MAX) this.#onFull(true);
  }

  refuse(line: string): void {
    const { clock, log, counts } = this.#deps;
    counts.refused.malformed += 1;
    if (clock.nowMs() - this.#loggedMs < LOG_INTERVAL_MS) return;
    this.#loggedMs = clock.nowMs();
    log.warn('invalid Graphite line: expected name value time', {
      line: Buffer.from(line.slice(0, 200), 'latin1').toString('utf8'),
    });
  }

  /** Flushes pending lines if possible. */
  async finish(): Promise<void> {
    this.#isFinishing = true;
    while (this.#writing !== undefined || this.#batch.size > 0) {
      this.#begin();
      await this.#writing;
    }
  }

  #idOf(name: string): number | undefined {
    const id = this.#signsOf(name.slice(0, Math.max(0, name.indexOf('.')))).get(name);
    return id === undefined && name.includes(';') ? this.#signsOf('').get(name) : id;
  }

  #signsOf(word: string): Map<string, number> {
    const known = this.#signs.get(word);
    if (known !== undefined) return known;
    const signs = this.#deps.store.signs(sourceIdOf(word || NAMELESS));
    this.#signs.set(word, signs);
    return signs;
  }

  /** Starts a write unless one is running, which then picks up the new lines. */
  #begin(): void {
    if (this.#writing !== undefined || this.#batch.size === 0) return;
    this.#cancel?.();
    const batch = this.#batch;
    this.#batch = new LineBatch();
    this.#signs.clear();
    this.#writing = this.#write(batch).finally(() => {
      this.#writing = undefined;
      this.#onFull(false);
      if (this.#batch.size >= LINES_AT_ONCE) this.#begin();
      else if (this.#batch.size > 0)
        this.#cancel = this.#deps.clock.after(WAIT_MS, () => this.#begin());
    });
  }

  /** Retries until the write succeeds, because senders never resend lines. */
  async #write(batch: LineBatch): Promise<void> {
    const { database, store, clock, log, counts } = this.#deps;
    const lines = batch.size;
    for (;;) {
      try {
        addRejectionCounts(counts.refused, await resolveLines(batch, this.#deps));
        const append = store.prepare(batch.frames());
        await commitSamples(database, store, append);
        counts.samples += append.samples;
        addRejectionCounts(counts.refused, append.refused);
        return;
      } catch (error) {
        const reason = messageOf(error);
        log.warn('failed to write Graphite samples', { reason, lines });
        if (this.#isFinishing) return;
        await new Promise<void>((resolve) => clock.after(RETRY_MS, resolve));
      }
    }
  }
}
