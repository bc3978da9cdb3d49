import type { Cancel, Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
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
  #waiting = 0;
  #cancel: Cancel | undefined;
  #isSending = false;
  #isClosed = false;
  #retryMs = RETRY_MS_MIN;
  #failure: { readonly sinceMs: number; readonly reason: string } | undefined;

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
    this.#waitingMax = deps.waitingMax ?? WAITING_MAX;
  }

  take(frames: readonly SeriesFrame[]): void {
    for (const frame of frames) {
      this.#queue.push(frame);
      this.#waiting += frame.seriesIds.length;
    }
    while (this.#waiting > this.#waitingMax) this.#stats.dropped += this.#shift();
    if (this.#failure === undefined && this.#waiting >= BATCH_MAX) this.#sendAfter(0);
    else if (this.#cancel === undefined) this.#sendAfter(BATCH_DELAY_MS);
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
    this.#isClosed = true;
    this.#cancel?.();
    this.#deps.target.close();
  }

  #shift(): number {
    const count = this.#queue.shift()?.seriesIds.length ?? 0;
    this.#waiting -= count;
    return count;
  }

  #sendAfter(delayMs: number): void {
    if (this.#isSending || this.#isClosed) return;
    this.#cancel?.();
    this.#cancel = this.#deps.clock.after(delayMs, () => void this.#send());
  }

  async #send(): Promise<void> {
    this.#isSending = true;
    const batch: SeriesFrame[] = [];
    for (let count = 0; count < BATCH_MAX && this.#queue.length > 0; count += this.#shift()) {
      batch.push(this.#queue[0] as SeriesFrame);
    }
    const samples = batch.reduce((sum, { seriesIds }) => sum + seriesIds.length, 0);
    const end = await this.#attempt(batch);
    this.#isSending = false;
    this.#cancel = undefined;
    if (end.is === 'later') {
      this.#queue.unshift(...batch);
      this.#waiting += samples;
      this.#failed(end.reason);
      return;
    }
    this.#retryMs = RETRY_MS_MIN;
    this.#failure = undefined;
    this.#stats[end.is === 'taken' ? 'sent' : 'refused'] += samples;
    const { log, target } = this.#deps;
    if (end.is === 'refused') {
      log.warn('forwarded samples rejected', { target: target.name, samples, reason: end.reason });
    }
    if (this.#queue.length > 0) this.#sendAfter(this.#waiting >= BATCH_MAX ? 0 : BATCH_DELAY_MS);
  }

  async #attempt(batch: readonly SeriesFrame[]): Promise<ForwardEnd> {
    try {
      const samples = await this.#deps.nameSamples(batch);
      return samples.length === 0 ? { is: 'taken' } : await this.#deps.target.send(samples);
    } catch (error) {
      return { is: 'later', reason: messageOf(error) };
    }
  }

  #failed(reason: string): void {
    const { log, target, clock } = this.#deps;
    if (this.#failure === undefined)
      log.warn('forwarding failed, samples queued', { target: target.name, reason });
    this.#failure = { sinceMs: this.#failure?.sinceMs ?? clock.nowMs(), reason };
    this.#sendAfter(this.#retryMs);
    this.#retryMs = Math.min(this.#retryMs * 2, RETRY_MS_MAX);
  }
}
