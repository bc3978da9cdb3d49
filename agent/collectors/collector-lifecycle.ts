import type { Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { type CollectorStatus, STATUS_TEXT_MAX } from '@/common/fleet/collector';
import { type CollectorRun, DEFAULT_TIMEOUT_MS, type RunResult, startRun } from './collector-run';
import type { CollectContext, Collector, CollectorParameters } from './define-collector';
import { createFlattener, type Flatten, type Flattened } from './flatten';
import type { Host } from './host';
import { OpenResources } from './open-resources';
import type { ReadyCollector } from './packed-collector';
import { createRates, type Rates } from './rate';
import { STARVATION_FIX, STARVATION_TEXT, StarvationWatch } from './starvation-watch';

export interface CollectorLifecycleDeps extends Pick<CollectContext, 'memory' | 'agent'> {
  readonly clock: Clock;
  readonly host: Host;
  readonly groups: () => ReadonlySet<string>;
  /** CPU milliseconds used by this process. */
  readonly cpuMs: () => number;
}

/** The last good data of a collector, with its time. */
export interface CollectedData extends Omit<Flattened, 'updates'> {
  readonly atMs: number;
  /** The monotonic time. Absent in a recording. */
  readonly nowMs?: number;
  /** Why some values are missing. */
  readonly failure?: string;
  readonly hasTimeout?: true;
}

/** Whether a collector ran successfully, but found its service down. */
export function isServiceDown(collector: string, data: CollectedData | undefined): boolean {
  const path = `${collector}.available`;
  return data?.samples.some(({ series, value }) => series.path === path && value === 0) ?? false;
}

/** The result of a run that was not skipped. */
export interface RunEnd {
  readonly result: RunResult;
  /** Wall clock at the wake-up that began it. */
  readonly atMs: number;
  /** This was the first run to request rates, so another run should follow soon. */
  readonly wantsRates: boolean;
}

/** Statistics that the wire status omits. */
export interface CollectorCost {
  /** The mean of recent runs. It is an upper bound if other work ran while the collector waited. */
  readonly cpuMsMean: number;
  /** Runs skipped because an earlier one was still in progress. */
  readonly skipped: number;
  /** An abandoned run has not ended yet. */
  readonly hanging: boolean;
  /** It reports rates, so its data is complete from the second run. */
  readonly usesRates: boolean;
  readonly dataAtMs: number | null;
}

/** The approximate window of the mean, in runs. */
const MEAN_RUNS = 16;
/** A starved agent also has quiet moments, which must not pass for its recovery. */
const HANG_WATCH_MS = 60_000;

/** A collector's state, cost and last good data across runs. */
export class CollectorLifecycle {
  readonly pack: string;
  readonly collector: Collector;
  /** Parameters for the next run. */
  parameters: CollectorParameters;
  intervalMs: number;
  data: CollectedData | undefined;
  /** The last run failed while the agent got too little CPU time. */
  isStarved = false;

  readonly #deps: CollectorLifecycleDeps;
  readonly #flatten: Flatten;
  readonly #retained = new OpenResources();
  #rates: Rates = createRates();
  #askedForRates = false;
  #run: CollectorRun | undefined;
  #end: Promise<RunEnd> | undefined;
  #situation: RunStatus = NOT_RUN_YET;
  #sinceMs: number;
  #lastRunMs: number | null = null;
  #durationMs = 0;
  #durationMsMean = 0;
  #cpuMsMean = 0;
  #runs = 0;
  #failures = 0;
  #skipped = 0;
  /** Cached, because every value that an expression reads needs it. */
  #status: CollectorStatus | undefined;
  #hanging = false;
  /** Watches an abandoned run that was starved. */
  #hangWatch: StarvationWatch | undefined;

  constructor(
    { pack, collector, parameters }: Pick<ReadyCollector, 'pack' | 'collector' | 'parameters'>,
    deps: CollectorLifecycleDeps,
  ) {
    this.pack = pack;
    this.collector = collector;
    this.parameters = parameters;
    this.intervalMs = collector.intervalMs;
    this.#deps = deps;
    this.#flatten = createFlattener(collector.name, collector.shape);
    this.#sinceMs = deps.clock.wallMs();
  }

  /**
   * Starts a run. If one is in progress, counts a skip and returns `undefined`.
   * @param atMs the wall-clock sample time; runs of one wake-up share it, and thus one frame
   */
  start(atMs: number): Promise<RunEnd> | undefined {
    if (this.#run !== undefined) {
      this.#skipped += 1;
      this.#reviewHang();
      return undefined;
    }
    this.#end = this.#runOnce(atMs);
    return this.#end;
  }

  /** The run in progress, unless it was abandoned. */
  get current(): Promise<RunEnd> | undefined {
    return this.#end;
  }

  /** An abandoned run has not ended yet. */
  get hanging(): boolean {
    return this.#hanging;
  }

  /** Aborts the current run and closes open resources for good. */
  end(): void {
    this.#run?.abort();
    this.#hangWatch?.end();
    this.#retained.close();
  }

  /** Sets a status that needs no run, such as disabled or broken. */
  setStatus(situation: RunStatus): void {
    if (situation.state !== this.#situation.state) this.#sinceMs = this.#deps.clock.wallMs();
    this.#situation = situation;
    this.#status = undefined;
  }

  get status(): CollectorStatus {
    if (this.#status?.intervalMs !== this.intervalMs) this.#status = this.#describe();
    return this.#status;
  }

  #describe(): CollectorStatus {
    const { name, summary } = this.collector;
    const { state, reason, fix } = this.#situation;
    return {
      collector: name,
      pack: this.pack,
      summary: cut('summary', summary),
      state,
      reason: cut('reason', reason),
      fix: cut('fix', fix),
      sinceMs: this.#sinceMs,
      intervalMs: this.intervalMs,
      lastRunMs: this.#lastRunMs,
      durationMs: this.#durationMs,
      durationMsMean: this.#durationMsMean,
      runs: this.#runs,
      failures: this.#failures,
      seriesCount: this.data?.samples.length ?? 0,
    };
  }

  get cost(): CollectorCost {
    return {
      cpuMsMean: this.#cpuMsMean,
      skipped: this.#skipped,
      hanging: this.hanging,
      usesRates: this.#askedForRates,
      dataAtMs: this.data?.atMs ?? null,
    };
  }

  async #runOnce(atMs: number): Promise<RunEnd> {
    const { clock, host, groups, cpuMs, memory, agent } = this.#deps;
    const begunMs = clock.nowMs();
    const cpuBegunMs = cpuMs();
    const askedBefore = this.#askedForRates;
    this.#retained.begin();
    const watch = new StarvationWatch(clock, host);
    const run = startRun(this.collector, {
      clock,
      host,
      parameters: this.parameters,
      groups: groups(),
      memory,
      agent,
      rate: this.#rateAt(begunMs),
      keep: this.#retained.keep,
      flatten: this.#flatten,
    });
    this.#run = run;
    const found = await run.result;
    this.isStarved = watch.end() && this.#hasNewFailure(found);
    const result = this.isStarved ? withoutOutages(found) : found;
    this.#end = undefined;
    this.#release(run, result);
    this.#count(clock.nowMs() - begunMs, cpuMs() - cpuBegunMs);
    this.#lastRunMs = atMs;
    this.#settle(result, atMs);
    return { result, atMs, wantsRates: this.#askedForRates && !askedBefore };
  }

  /** Starvation does not explain what had failed before it. */
  #hasNewFailure(result: RunResult): boolean {
    if (result.kind === 'not-eligible' || result.kind === 'missing-configuration') return false;
    if (result.kind !== 'data' || result.failure !== undefined)
      return this.isStarved || this.#situation.state !== 'error';
    if (result.hasTimeout && !this.data?.hasTimeout) return true;
    const known = new Set(this.data?.samples.filter(isOutage).map(({ series }) => series.path));
    return result.flattened.samples.some((one) => isOutage(one) && !known.has(one.series.path));
  }

  /** A run that still hangs when the agent has enough CPU time again has another cause. */
  #reviewHang(): void {
    if (!this.#hanging || !this.isStarved) return;
    if (this.#hangWatch !== undefined && this.#hangWatch.ageMs < HANG_WATCH_MS) return;
    const { clock, host } = this.#deps;
    this.isStarved = this.#hangWatch?.end() ?? true;
    this.#hangWatch = this.isStarved ? new StarvationWatch(clock, host) : undefined;
    if (!this.isStarved) this.setStatus(runStatusOf({ kind: 'abandoned' }, this.collector));
  }

  /** Allows the next run, immediately or once an abandoned run has ended. */
  #release(run: CollectorRun, result: RunResult): void {
    this.#hanging = result.kind === 'abandoned';
    if (!this.#hanging) {
      this.#run = undefined;
      this.#retained.end();
      return;
    }
    void run.ended.then(() => {
      this.#run = undefined;
      this.#retained.end();
      this.#hanging = false;
      this.#hangWatch?.end();
      this.#hangWatch = undefined;
    });
  }

  #rateAt(begunMs: number): Rates['rate'] {
    const rates = this.#rates;
    rates.begin(begunMs);
    return (key, counter) => {
      this.#askedForRates = true;
      return rates.rate(key, counter);
    };
  }

  #count(durationMs: number, cpuMs: number): void {
    this.#runs += 1;
    const weight = 1 / Math.min(this.#runs, MEAN_RUNS);
    this.#durationMs = durationMs;
    this.#durationMsMean += (durationMs - this.#durationMsMean) * weight;
    this.#cpuMsMean += (cpuMs - this.#cpuMsMean) * weight;
  }

  /** Records the result of a run: the collector's status, and its data or one more failure. */
  #settle(result: RunResult, atMs: number): void {
    const failed = result.kind === 'error' || result.kind === 'abandoned';
    if (failed) this.#failures += 1;
    else this.data = dataOf(result, { atMs, nowMs: this.#deps.clock.nowMs() });
    // The abandoned run keeps the old counters, so that its late updates cannot corrupt the next
    // rates.
    if (result.kind === 'abandoned') this.#rates = createRates();
    const status = runStatusOf(result, this.collector);
    this.setStatus(this.isStarved ? starvedStatus(status) : status);
  }
}

/** A service or a target that did not respond. */
function isOutage({ series, value }: Flattened['samples'][number]): boolean {
  return value === 0 && /^\w+\.(?:available|.+\.up)$/.test(series.path);
}

/** A starved agent cannot distinguish a late response from a missing one. */
function withoutOutages(result: RunResult): RunResult {
  if (result.kind !== 'data') return result;
  if (!result.hasTimeout && !result.flattened.samples.some(isOutage)) return result;
  return { kind: 'error', reason: 'it got no response in time' };
}

function starvedStatus({ reason }: RunStatus): RunStatus {
  return { state: 'error', reason: `${STARVATION_TEXT}: ${reason}`, fix: STARVATION_FIX };
}

function dataOf(
  result: RunResult,
  times: Pick<CollectedData, 'atMs' | 'nowMs'>,
): CollectedData | undefined {
  if (result.kind === 'data') {
    const { kind: _kind, flattened, ...doubts } = result;
    return { ...flattened, ...times, ...doubts };
  }
  const facts = result.kind === 'missing-configuration' ? result.facts : undefined;
  return facts && { samples: [], facts, factsJson: JSON.stringify(facts), ...times };
}

/** A collector's state, its reason and the suggested fix. */
type RunStatus = Pick<CollectorStatus, 'state' | 'reason' | 'fix'>;

const NOT_RUN_YET: RunStatus = { state: 'pending', reason: 'not run yet', fix: '' };

/** What a run's result means for the collector. */
function runStatusOf(result: RunResult, collector: Collector): RunStatus {
  switch (result.kind) {
    case 'data':
      if (result.failure === undefined) return { state: 'ok', reason: '', fix: '' };
      return { state: 'error', reason: result.failure, fix: '' };
    case 'not-eligible':
      return { state: 'not-eligible', reason: result.reason, fix: '' };
    case 'missing-configuration':
      return { state: 'missing-configuration', reason: result.reason, fix: result.fix };
    case 'error':
      return { state: 'error', reason: result.reason, fix: collector.fix ?? '' };
    case 'abandoned':
      return {
        state: 'error',
        reason: `a run took longer than ${formatDuration(collector.timeoutMs ?? DEFAULT_TIMEOUT_MS)} and was abandoned`,
        fix: collector.fix ?? HANG_FIX,
      };
  }
}

const HANG_FIX =
  'Check for an unresponsive file system or device. The collector resumes when that run ends.';

/** Truncates to the limit of the status field. */
function cut(field: keyof typeof STATUS_TEXT_MAX, text: string): string {
  const lengthMax = STATUS_TEXT_MAX[field];
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}
