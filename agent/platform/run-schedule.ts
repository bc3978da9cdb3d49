import type { Cancel, Clock } from '@/common/base/clock';
import type { Random } from '@/common/base/random';
import { atTime, TICK_MS } from './shared-tick';

export interface RunScheduleDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** Runs a check or a detector; never rejects. Called whether or not its last run has ended. */
  readonly run: (id: string) => void;
}

export interface RunJob {
  readonly id: string;
  readonly intervalMs: number;
  /** The job runs after these collectors instead of on its own timer. The main one is first. */
  readonly collectors: ReadonlySet<string>;
  /** Changes with the definition. A changed job runs soon, regardless of its interval. */
  readonly mark: string;
}

/** A collector's interval, and the duration of its last run. */
export interface CollectorTiming {
  readonly intervalMs: number;
  readonly durationMs: number;
}

/** A collector's last run. */
interface Collection {
  readonly name: string;
  readonly intervalMs: number;
  readonly startMs: number;
}

interface Entry extends RunJob {
  /** Its interval, or a temporarily shorter one. */
  paceMs: number;
  dueMs: number;
  /** The time of the data that its last run read or, without a lead collector, of that run. */
  lastMs: number;
}

/** First runs are spread over this period, to avoid a burst at startup. */
const FIRST_RUNS_MS = 2_000;
/** Enough time for collectors to run, twice for those with rates. */
const FIRST_DATA_MS = 3_000;
/** How long dependent jobs wait for the remaining collectors of a wake-up. */
const GATHER_MS = 50;
/** A collector run triggers a job up to this share of its interval early. */
const EARLY_SHARE = 0.2;
/** If its collectors do not run, a job runs this share of its interval late. */
const LATE_SHARE = 0.25;
/** The interval jitter of jobs that read no collector. */
const JITTER_SHARE = 0.05;

/**
 * Schedules checks and detectors right after the collectors that they read, so that threshold
 * crossings are seen immediately. Falls back to a timer if those do not run or there are none.
 */
export class RunSchedule {
  readonly #deps: RunScheduleDeps;
  readonly #entries = new Map<string, Entry>();
  readonly #byCollector = new Map<string, Entry[]>();
  readonly #collections = new Map<string, Collection>();
  #cancel: Cancel | undefined;
  #armedMs = Number.POSITIVE_INFINITY;

  constructor(deps: RunScheduleDeps) {
    this.#deps = deps;
  }

  /** Replaces all jobs. Unchanged ones keep their schedule. */
  replace(jobs: readonly RunJob[]): void {
    const { clock, random } = this.#deps;
    const before = new Map(this.#entries);
    this.#entries.clear();
    this.#byCollector.clear();
    for (const job of jobs) {
      const former = before.get(job.id);
      const known = former?.mark === job.mark ? former : undefined;
      const delayMs =
        job.collectors.size > 0
          ? FIRST_DATA_MS
          : random.next() * Math.min(FIRST_RUNS_MS, job.intervalMs);
      const dueMs = clock.nowMs() + delayMs;
      const entry = {
        ...job,
        paceMs: job.intervalMs,
        dueMs: known?.dueMs ?? dueMs,
        lastMs: known?.lastMs ?? Number.NEGATIVE_INFINITY,
      };
      this.#entries.set(job.id, entry);
      for (const name of job.collectors) {
        this.#byCollector.set(name, [...(this.#byCollector.get(name) ?? []), entry]);
      }
    }
    this.#arm();
  }

  /**
   * Schedules the collector's dependent jobs, unless they have read recent data or follow another.
   * @param timing omitted for recorded data, which has no schedule
   */
  collectorRan(name: string, timing?: CollectorTiming): void {
    const entries = this.#byCollector.get(name);
    if (entries === undefined) return;
    const nowMs = this.#deps.clock.nowMs();
    const startMs = nowMs - (timing?.durationMs ?? 0);
    if (timing) this.#collections.set(name, { name, intervalMs: timing.intervalMs, startMs });
    for (const entry of entries) {
      if (!this.#isTriggered(entry, name, nowMs)) continue;
      entry.dueMs = Math.min(entry.dueMs, nowMs + GATHER_MS);
      if (entry.dueMs < this.#armedMs) this.#arm();
    }
  }

  /**
   * Sets a job's interval. A job that reads collectors still waits for one, since re-evaluating the
   * same values is pointless.
   */
  pace(id: string, paceMs: number): void {
    const entry = this.#entries.get(id);
    if (entry === undefined || entry.paceMs === paceMs) return;
    entry.paceMs = paceMs;
    if (entry.collectors.size > 0) return;
    entry.dueMs = this.#nextMs(entry, this.#deps.clock.nowMs());
    this.#arm();
  }

  /** Retries a job without a result after the next run of any of its collectors. */
  tryAgain(id: string): void {
    const entry = this.#entries.get(id);
    if (entry !== undefined) entry.lastMs = Number.NEGATIVE_INFINITY;
  }

  /** Brings the next run forward. */
  runWithin(id: string, delayMs: number): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    entry.dueMs = Math.min(entry.dueMs, this.#deps.clock.nowMs() + delayMs);
    this.#arm();
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    this.#entries.clear();
    this.#byCollector.clear();
  }

  #isTriggered(entry: Entry, collector: string, nowMs: number): boolean {
    if (entry.lastMs === Number.NEGATIVE_INFINITY) return true;
    const earliestMs = entry.lastMs + entry.paceMs * (1 - EARLY_SHARE);
    if (nowMs < earliestMs) return false;
    const lead = this.#leadOf(entry, nowMs);
    return lead === undefined || (lead.name === collector && lead.startMs >= earliestMs);
  }

  /**
   * The collector that a job follows: its only one, or the least frequent that can keep its pace.
   * After any other, the job could read this one's data almost an interval late, on every run.
   */
  #leadOf({ collectors, paceMs }: Entry, nowMs: number): Collection | undefined {
    let lead: Collection | undefined;
    for (const name of collectors) {
      const last = this.#collections.get(name);
      const isActive = last !== undefined && nowMs - last.startMs < 2 * last.intervalMs;
      if (!isActive || (collectors.size > 1 && paceMs % last.intervalMs !== 0)) continue;
      if (last.intervalMs > (lead?.intervalMs ?? 0)) lead = last;
    }
    return lead;
  }

  #arm(): void {
    let firstMs = Number.POSITIVE_INFINITY;
    for (const { dueMs } of this.#entries.values()) firstMs = Math.min(firstMs, dueMs);
    if (this.#cancel !== undefined && this.#armedMs === firstMs) return;
    this.#cancel?.();
    this.#cancel = undefined;
    this.#armedMs = firstMs;
    if (firstMs === Number.POSITIVE_INFINITY) return;
    const { clock } = this.#deps;
    this.#cancel = atTime(clock, firstMs, () => this.#wake());
  }

  #wake(): void {
    this.#cancel = undefined;
    // A real timer can fire a millisecond early.
    const nowMs = Math.max(this.#deps.clock.nowMs(), this.#armedMs);
    for (const entry of [...this.#entries.values()].filter(({ dueMs }) => dueMs <= nowMs)) {
      entry.lastMs = this.#leadOf(entry, nowMs)?.startMs ?? nowMs;
      entry.dueMs = this.#nextMs(entry, nowMs);
      this.#deps.run(entry.id);
    }
    this.#arm();
  }

  #nextMs({ intervalMs, paceMs, collectors }: Entry, nowMs: number): number {
    // On an earlier tick, it could run just before a slow collector ends, and miss its result.
    if (collectors.size > 0) return nowMs + intervalMs * (1 + LATE_SHARE);
    const jitterMs = paceMs * JITTER_SHARE;
    const wantedMs = nowMs + paceMs + jitterMs * (2 * this.#deps.random.next() - 1);
    const earliestMs = nowMs + paceMs * (1 - EARLY_SHARE);
    return onTick(wantedMs, earliestMs, nowMs + paceMs + jitterMs);
  }
}

/** The shared tick nearest to `wantedMs` within these bounds, if there is one. */
function onTick(wantedMs: number, earliestMs: number, latestMs: number): number {
  const nearest = Math.min(Math.round(wantedMs / TICK_MS), Math.floor(latestMs / TICK_MS));
  return nearest * TICK_MS >= earliestMs ? nearest * TICK_MS : wantedMs;
}
