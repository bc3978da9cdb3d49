import type { Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { SeriesFrame } from '../storage/sample-store';
import type { ForwardEnd, ForwardedSample, ForwardTarget } from './forward-target';

export interface ForwarderDeps {
  readonly target: ForwardTarget;
  /** Names the samples, omitting those of deleted series. */
  readonly nameSamples: (frames: readonly SeriesFrame[]) => Promise<ForwardedSample[]>;
  readonly clock: Clock;
  readonly log: Log;
  /** The queue capacity in samples of 12 bytes. The oldest are dropped first. */
  readonly waitingMax?: number;
}

export interface ForwardStats {
  readonly sent: number;
  readonly refused: number;
  /** Samples dropped on queue overflow. */
  readonly dropped: number;
  readonly waiting: number;
}

const WAITING_MAX = 2_000_000;
const BATCH_MAX = 5_000;
/** The batching delay, unless a batch fills first. */
const BATCH_DELAY_MS = 5_000;
const RETRY_MS_MIN = 1_000;
const RETRY_MS_MAX = 60_000;
/** Long enough to ignore a restart of the store. */
const PROBLEM_AFTER_MS = 120_000;

/** Forwards samples to one store in order, one batch at a time, with retries. */
export class Forwarder {
  readonly #deps: ForwarderDeps;
  readonly #waitingMax: number;
  readonly #queue: SeriesFrame[] = [];
  readonly #stats = { sent: 0, refused: 0, dropped: 0 };
  readonly #job: Job;
  #waiting = 0;
  #isSending = false;
  #retryMs = RETRY_MS_MIN;
  #failure: { readonly sinceMs: number; readonly reason: string } | undefined;

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
    this.#waitingMax = deps.waitingMax ?? WAITING_MAX;
    this.#job = new Job({ clock: deps.clock, pauseMs: BATCH_DELAY_MS, run: () => this.#send() });
  }

  take(frames: readonly SeriesFrame[]): void {
    for (const frame of frames) {
      this.#queue.push(frame);
      this.#waiting += frame.seriesIds.length;
    }
    while (this.#waiting > this.#waitingMax) this.#stats.dropped += this.#shift();
    // New samples must not shorten the pause before a retry.
    if (!this.#isSending && this.#failure === undefined) this.#job.wakeWithin(this.#delayMs());
  }

  stats(): ForwardStats {
    return { ...this.#stats, waiting: this.#waiting };
  }

  /** A user-facing message while forwarding fails. */
  problem(): string | undefined {
    const { target, clock } = this.#deps;
    const forMs = clock.nowMs() - (this.#failure?.sinceMs ?? Number.POSITIVE_INFINITY);
    if (this.#failure === undefined || forMs < PROBLEM_AFTER_MS) return undefined;
    return `${target.name} has accepted no samples for ${formatDuration(forMs)}: ${this.#failure.reason}`;
  }

  close(): void {
    void this.#job.stop();
    this.#deps.target.close();
  }

  #shift(): number {
    const count = this.#queue.shift()?.seriesIds.length ?? 0;
    this.#waiting -= count;
    return count;
  }

  #delayMs(): number {
    if (this.#queue.length === 0) return Number.POSITIVE_INFINITY;
    return this.#waiting >= BATCH_MAX ? 0 : BATCH_DELAY_MS;
  }

  /** @returns the pause before the next batch */
  async #send(): Promise<number> {
    this.#isSending = true;
    const batch: SeriesFrame[] = [];
    for (let count = 0; count < BATCH_MAX && this.#queue.length > 0; count += this.#shift()) {
      batch.push(this.#queue[0] as SeriesFrame);
    }
    const samples = batch.reduce((sum, { seriesIds }) => sum + seriesIds.length, 0);
    const end = await this.#attempt(batch);
    this.#isSending = false;
    if (end.is === 'later') {
      this.#queue.unshift(...batch);
      this.#waiting += samples;
      return this.#failed(end.reason);
    }
    this.#retryMs = RETRY_MS_MIN;
    this.#failure = undefined;
    this.#stats[end.is === 'taken' ? 'sent' : 'refused'] += samples;
    const { log, target } = this.#deps;
    if (end.is === 'refused') {
      log.warn('forwarded samples rejected', { target: target.name, samples, reason: end.reason });
    }
    return this.#delayMs();
  }

  async #attempt(batch: readonly SeriesFrame[]): Promise<ForwardEnd> {
    try {
      const samples = await this.#deps.nameSamples(batch);
      return samples.length === 0 ? { is: 'taken' } : await this.#deps.target.send(samples);
    } catch (error) {
      return { is: 'later', reason: messageOf(error) };
    }
  }

  /** @returns the pause before the retry */
  #failed(reason: string): number {
    const { log, target, clock } = this.#deps;
    if (this.#failure === undefined)
      log.warn('forwarding failed, samples queued', { target: target.name, reason });
    this.#failure = { sinceMs: this.#failure?.sinceMs ?? clock.nowMs(), reason };
    const pauseMs = this.#retryMs;
    this.#retryMs = Math.min(pauseMs * 2, RETRY_MS_MAX);
    return pauseMs;
  }
}
