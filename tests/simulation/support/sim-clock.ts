import type { Cancel, Clock } from '@/common/base/clock';
import type { Agenda } from './agenda';

/** A host's hardware clock, which outlives its agents. */
export class MachineTime {
  readonly #agenda: Agenda;
  /** Host milliseconds per simulation millisecond: 1.05 runs five percent fast. */
  readonly rate: number;
  #wallOffsetMs: number;
  #asleepSinceMs: number | undefined;
  #sleptMs = 0;
  #wakers: (() => void)[] = [];

  constructor(agenda: Agenda, rate: number, wallStartMs = Date.UTC(2026, 0, 1)) {
    this.#agenda = agenda;
    this.rate = rate;
    this.#wallOffsetMs = wallStartMs;
  }

  /** CLOCK_MONOTONIC: stops while the host is suspended. */
  nowMs(): number {
    const asleepMs =
      this.#asleepSinceMs === undefined ? 0 : this.#agenda.nowMs - this.#asleepSinceMs;
    return (this.#agenda.nowMs - this.#sleptMs - asleepMs) * this.rate;
  }

  wallMs(): number {
    return Math.round(this.#agenda.nowMs * this.rate + this.#wallOffsetMs);
  }

  jumpWall(byMs: number): void {
    this.#wallOffsetMs += byMs;
  }

  sleep(): void {
    this.#asleepSinceMs ??= this.#agenda.nowMs;
  }

  wake(): void {
    if (this.#asleepSinceMs === undefined) return;
    this.#sleptMs += this.#agenda.nowMs - this.#asleepSinceMs;
    this.#asleepSinceMs = undefined;
    for (const rearm of this.#wakers.splice(0)) rearm();
  }

  /** Calls back when the host's time reaches `dueMs`. */
  at(dueMs: number, callback: () => void): Cancel {
    let cancel: Cancel = () => {};
    const arm = () => {
      // Add a small margin so that rounding never fires it early.
      const delayMs = Math.max(0, dueMs - this.nowMs()) / this.rate + 1e-6;
      cancel = this.#agenda.in(delayMs, () => {
        if (this.#asleepSinceMs !== undefined) this.#wakers.push(arm);
        else if (this.nowMs() >= dueMs) callback();
        else arm();
      });
    };
    arm();
    return () => cancel();
  }
}

/**
 * One agent run's view of the host clock. While the process is stopped (SIGSTOP or CPU starvation),
 * timers queue up. On resume they fire before network input, as in Node's event loop.
 */
export class SimClock implements Clock {
  readonly #time: MachineTime;
  #state: 'runs' | 'stopped' | 'ended' = 'runs';
  #isMailHeld = false;
  readonly #lateTimers: (() => void)[] = [];
  readonly #lateArrivals: (() => void)[] = [];

  constructor(time: MachineTime) {
    this.#time = time;
  }

  nowMs(): number {
    return this.#time.nowMs();
  }

  wallMs(): number {
    return this.#time.wallMs();
  }

  after(delayMs: number, callback: () => void): Cancel {
    let isCancelled = false;
    const fire = () => {
      if (!isCancelled) callback();
    };
    const cancel = this.#time.at(this.nowMs() + Math.max(0, delayMs), () => {
      if (this.#state === 'runs') fire();
      else if (this.#state === 'stopped') this.#lateTimers.push(fire);
    });
    return () => {
      isCancelled = true;
      cancel();
    };
  }

  get isRunning(): boolean {
    return this.#state === 'runs';
  }

  /**
   * Delivers an incoming or outgoing message.
   * @returns false if the socket buffer is full
   */
  deliver(arrival: () => void, waitingMax: number): boolean {
    if (this.#state === 'runs' && !this.#isMailHeld) arrival();
    else if (this.#state === 'ended' || this.#lateArrivals.length >= waitingMax) return false;
    else this.#lateArrivals.push(arrival);
    return true;
  }

  stop(): void {
    if (this.#state === 'runs') this.#state = 'stopped';
  }

  /**
   * Timers run while messages wait in both directions: the slow agent of the Lifeguard paper (§V).
   */
  holdMail(): void {
    this.#isMailHeld = true;
  }

  goOn(): void {
    if (this.#state === 'ended' || (this.#state === 'runs' && !this.#isMailHeld)) return;
    this.#state = 'runs';
    this.#isMailHeld = false;
    for (const fire of this.#lateTimers.splice(0)) fire();
    for (const arrive of this.#lateArrivals.splice(0)) arrive();
  }

  /** Ends the process; none of its timers fires again. */
  end(): void {
    this.#state = 'ended';
    this.#lateTimers.length = 0;
    this.#lateArrivals.length = 0;
  }
}
