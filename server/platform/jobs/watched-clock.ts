import { AsyncResource } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import type { Cancel, Clock } from '@/common/base/clock';
import { TOLERANCE_MS } from '@/common/base/retention-time';

/** A period in which the wall clock did not step. */
export interface ClockPeriod {
  readonly id: string;
  /** The first and the latest reading. */
  readonly fromMs: number;
  toMs: number;
  /** Wall time minus monotonic time. */
  originMs: number;
  /** The period began with a step back, or ended with a step forward. */
  isSuspect: boolean;
}

/** Detects steps as the wall clock is read, so that even a brief one cannot date data unnoticed. */
export class WatchedClock implements Clock {
  readonly #clock: Clock;
  #period: ClockPeriod;
  #onStep: (ended: ClockPeriod) => void = (ended) => void this.#unreported.push(ended);
  readonly #unreported: ClockPeriod[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#period = this.#periodFrom(clock.wallMs(), false);
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  wallMs(): number {
    const wallMs = this.#clock.wallMs();
    const period = this.#period;
    const stepMs = wallMs - this.nowMs() - period.originMs;
    if (Math.abs(stepMs) <= TOLERANCE_MS) {
      period.toMs = wallMs;
      period.originMs += stepMs;
    } else {
      period.isSuspect ||= stepMs > 0;
      this.#period = this.#periodFrom(wallMs, stepMs < 0);
      this.#onStep(period);
    }
    return wallMs;
  }

  after(delayMs: number, callback: () => void): Cancel {
    return this.#clock.after(delayMs, callback);
  }

  /** The current period, up to now. */
  period(): ClockPeriod {
    this.wallMs();
    return { ...this.#period };
  }

  /** Sets the only listener, and reports earlier steps to it. */
  onStep(listener: (ended: ClockPeriod) => void): void {
    // The clock may be read inside a transaction, whose context forbids other statements.
    this.#onStep = AsyncResource.bind(listener);
    for (const ended of this.#unreported.splice(0)) listener(ended);
  }

  #periodFrom(wallMs: number, isSuspect: boolean): ClockPeriod {
    const originMs = wallMs - this.nowMs();
    return { id: randomUUID(), fromMs: wallMs, toMs: wallMs, originMs, isSuspect };
  }
}
