import type { Cancel, Clock } from '@/common/base/clock';
import type { Random } from '@/common/base/random';

export interface SchedulerDeps {
  readonly clock: Clock;
  readonly random: Random;
  /**
   * Runs a job; never rejects. Called even if its last run has not ended.
   * @param atMs the wall-clock time of the wake-up, shared by all due jobs
   */
  readonly run: (name: string, atMs: number) => Promise<void>;
}

export interface Job {
  readonly name: string;
  /** At least 1,000. */
  readonly intervalMs: number;
}

interface Entry {
  readonly name: string;
  intervalMs: number;
  dueMs: number;
  started: boolean;
}

/** First runs are spread over this period, to avoid a burst at startup. */
const FIRST_RUNS_MS = 900;
/** Each agent's grid has a different phase within the minute, to spread server load. */
const PHASE_MS_MAX = 60_000;
/** Jobs due this soon run in the same wake-up. */
const GATHER_MS = 20;
/** A grid point this soon after a run is skipped. */
const GAP_MS_MIN = 500;

/** Runs jobs on a common time grid, so that jobs with the same interval share one wake-up. */
export class Scheduler {
  readonly #deps: SchedulerDeps;
  readonly #entries = new Map<string, Entry>();
  #originMs = 0;
  #cancel: Cancel | undefined;
  #stopped = false;

  constructor(deps: SchedulerDeps) {
    this.#deps = deps;
  }

  start(jobs: readonly Job[]): void {
    const { clock, random } = this.#deps;
    this.#originMs = clock.nowMs() - random.next() * PHASE_MS_MAX;
    for (const job of jobs) this.#put(job);
    this.#arm();
  }

  /** Schedules a first run soon. Replaces a job with the same name. */
  add(job: Job): void {
    this.#put(job);
    this.#arm();
  }

  remove(name: string): void {
    this.#entries.delete(name);
    this.#arm();
  }

  /** Takes effect immediately: the next run is at the new interval's next grid point. */
  changeInterval(name: string, intervalMs: number): void {
    const entry = this.#entries.get(name);
    if (entry === undefined || entry.intervalMs === intervalMs) return;
    entry.intervalMs = intervalMs;
    if (entry.started) entry.dueMs = this.#nextPoint(intervalMs);
    this.#arm();
  }

  /** Runs the job after `delayMs`, then returns to the grid. */
  runAfter(name: string, delayMs: number): void {
    const entry = this.#entries.get(name);
    if (entry === undefined) return;
    entry.dueMs = this.#deps.clock.nowMs() + delayMs;
    this.#arm();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
    this.#entries.clear();
  }

  #put({ name, intervalMs }: Job): void {
    const { clock, random } = this.#deps;
    const dueMs = clock.nowMs() + random.next() * FIRST_RUNS_MS;
    this.#entries.set(name, { name, intervalMs, dueMs, started: false });
  }

  #nextPoint(intervalMs: number): number {
    const sinceOriginMs = this.#deps.clock.nowMs() + GAP_MS_MIN - this.#originMs;
    return this.#originMs + Math.ceil(sinceOriginMs / intervalMs) * intervalMs;
  }

  #arm(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    if (this.#stopped || this.#entries.size === 0) return;
    let firstMs = Number.POSITIVE_INFINITY;
    for (const { dueMs } of this.#entries.values()) firstMs = Math.min(firstMs, dueMs);
    const delayMs = Math.max(0, firstMs - this.#deps.clock.nowMs());
    this.#cancel = this.#deps.clock.after(delayMs, () => this.#wake());
  }

  #wake(): void {
    const untilMs = this.#deps.clock.nowMs() + GATHER_MS;
    const due = [...this.#entries.values()].filter(({ dueMs }) => dueMs <= untilMs);
    for (const entry of due) {
      entry.started = true;
      entry.dueMs = this.#nextPoint(entry.intervalMs);
    }
    this.#arm();
    void this.#runInTurn(due, this.#deps.clock.wallMs());
  }

  /**
   * Starts jobs in sequence, so that none is charged for another's work. A waiting job does not
   * block the others.
   */
  async #runInTurn(due: readonly Entry[], atMs: number): Promise<void> {
    let turn: Turn | undefined;
    for (const { name } of due) {
      if (this.#stopped) break;
      // The timer can fire only while a job waits, so jobs that do not wait share one.
      if (turn === undefined || turn.isOver) turn = new Turn(this.#deps.clock);
      await Promise.race([this.#deps.run(name, atMs), turn.over]);
    }
    turn?.cancel();
  }
}

/** Ends when the event loop next runs its timers. */
class Turn {
  readonly over: Promise<void>;
  isOver = false;
  cancel: Cancel = () => undefined;

  constructor(clock: Clock) {
    this.over = new Promise((resolve) => {
      this.cancel = clock.after(0, () => {
        this.isOver = true;
        resolve();
      });
    });
  }
}
