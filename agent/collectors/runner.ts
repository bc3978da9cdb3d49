import type { Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { CollectorStatus } from '@/common/fleet/collector';
import { type AgentView, NO_AGENT } from './agent-view';
import { ClockWatch } from './clock-watch';
import {
  type CollectedData,
  type CollectorCost,
  CollectorLifecycle,
  type RunEnd,
} from './collector-lifecycle';
import { CollectorMemory } from './collector-memory';
import { CollectorReporter } from './collector-reporter';
import type { CollectorParameters } from './define-collector';
import type { Host } from './host';
import type { BrokenCollector, PackedCollector } from './packed-collector';
import type { ReportSink } from './report-sink';
import { Scheduler } from './scheduler';
import { group } from './shape';
import { unknownCollector } from './unknown-collector';

/** A collector's local settings. */
interface CollectorSetting {
  readonly enabled?: boolean | undefined;
  readonly intervalMs?: number | undefined;
}

export interface CollectorRunnerDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly host: Host;
  readonly sink: ReportSink;
  readonly log: Log;
  readonly collectors: readonly PackedCollector[];
  /** By collector. They override the server's settings, which override the pack's. */
  readonly settings: Readonly<Record<string, CollectorSetting>>;
  /** This node's groups. Default: none. */
  readonly groups?: () => ReadonlySet<string>;
  /** Default: not saved. */
  readonly memory?: CollectorMemory;
  readonly agent?: AgentView;
  /** CPU milliseconds used by this process. */
  readonly cpuMs: () => number;
  /** Called after each run, whatever its result. Must not throw. */
  readonly onRun?: (collector: string, status: CollectorStatus) => void;
}

export type CollectorReport = CollectorStatus & CollectorCost;

/** The delay before the second run of a collector with rates, since the first has none. */
const RATES_AFTER_MS = 1_000;
/** A collector that runs rarely would otherwise prolong the alert of a starved agent. */
const STARVED_RETRY_MS = 120_000;

/** Runs each collector at its interval and reports the results to the sink. */
export class CollectorRunner {
  readonly #deps: CollectorRunnerDeps;
  readonly memory: CollectorMemory;
  readonly #lives = new Map<string, CollectorLifecycle>();
  readonly #active = new Set<string>();
  readonly #reporter: CollectorReporter;
  readonly #scheduler: Scheduler;
  readonly #clockWatch: ClockWatch;
  #wantedMs: Readonly<Record<string, number>> = {};
  #started = false;
  #stopped = false;

  constructor(deps: CollectorRunnerDeps) {
    this.#deps = deps;
    this.memory = deps.memory ?? new CollectorMemory();
    this.#reporter = new CollectorReporter(deps.sink, deps.clock);
    this.#clockWatch = new ClockWatch(deps.clock);
    this.#scheduler = new Scheduler({
      clock: deps.clock,
      random: deps.random,
      run: (name, atMs) => this.#runScheduled(name, atMs),
    });
    for (const packed of deps.collectors) this.#add(packed);
  }

  start(): void {
    const jobs = [];
    for (const [name, life] of this.#lives) {
      if (this.#active.has(name)) jobs.push({ name, intervalMs: life.intervalMs });
      else this.#reporter.status(life.status);
    }
    this.#scheduler.start(jobs);
    this.#started = true;
  }

  /**
   * Replaces the set of collectors. One with unchanged code keeps its state and schedule, and gets
   * new parameters on its next run. Runs of replaced or removed collectors are aborted.
   */
  use(collectors: readonly PackedCollector[]): void {
    const gone = new Set(this.#lives.keys());
    for (const packed of collectors) {
      const name = packed.kind === 'ready' ? packed.collector.name : packed.name;
      gone.delete(name);
      const life = this.#lives.get(name);
      if (packed.kind === 'ready' && life?.collector === packed.collector) {
        life.parameters = packed.parameters;
        this.#retryIfUnconfigured(name, life);
      } else this.#replace(name, packed);
    }
    for (const name of gone) this.#drop(name);
  }

  /** Aborts runs in progress, closes ports and stops reporting. */
  stop(): void {
    this.#stopped = true;
    this.#scheduler.stop();
    for (const life of this.#lives.values()) life.end();
    this.memory.stop();
  }

  /**
   * Replaces the server's intervals. Unlisted collectors revert to their pack's interval.
   * @param intervalsMs by collector; unknown names belong to other hosts
   */
  setIntervals(intervalsMs: Readonly<Record<string, number>>): void {
    this.#wantedMs = intervalsMs;
    for (const [name, life] of this.#lives) {
      const intervalMs = this.#intervalOf(life, intervalsMs);
      if (intervalMs === life.intervalMs) continue;
      life.intervalMs = intervalMs;
      this.#scheduler.changeInterval(name, intervalMs);
      this.#reporter.status(life.status);
    }
  }

  /** Sends every status, with its current counts and times. */
  reportAll(): void {
    for (const life of this.#lives.values()) this.#reporter.status(life.status);
  }

  /** All collectors, by name. */
  state(): CollectorReport[] {
    return [...this.#lives.values()].map(reportOf);
  }

  names(): readonly string[] {
    return [...this.#lives.keys()];
  }

  has(name: string): boolean {
    return this.#lives.has(name);
  }

  isStarved(name: string): boolean {
    return this.#lives.get(name)?.isStarved === true;
  }

  hasCredentials(name: string): boolean {
    return this.#lives.get(name)?.parameters.hasCredentials === true;
  }

  /** Like `report` without the cost; `undefined` for an unknown collector. */
  status(name: string): CollectorStatus | undefined {
    return this.#lives.get(name)?.status;
  }

  /** @throws {AppError} NOT_FOUND */
  report(name: string): CollectorReport {
    return reportOf(this.#find(name));
  }

  /**
   * The last good data of a collector; `undefined` when there is none.
   * @throws {AppError} NOT_FOUND
   */
  tree(name: string): CollectedData | undefined {
    return this.#find(name).data;
  }

  /**
   * Runs a collector immediately, or waits for the run in progress.
   * @throws {AppError} NOT_FOUND; CONFLICT if it is disabled or broken; BUSY if it hangs
   */
  async runNow(name: string): Promise<CollectorReport> {
    const life = this.#find(name);
    if (!this.#active.has(name)) {
      throw new AppError('CONFLICT', `The collector ${name} cannot run: ${life.status.reason}`);
    }
    if (life.hanging) {
      throw new AppError(
        'BUSY',
        `The collector ${name} is blocked by an earlier run; it can run again once that run ends.`,
      );
    }
    await (life.current ?? this.#run(life));
    return reportOf(life);
  }

  #add(packed: PackedCollector): void {
    const { clock, host, groups = () => NO_GROUPS, cpuMs, settings, log } = this.#deps;
    const ready = packed.kind === 'ready' ? packed.collector : placeholder(packed);
    const parameters = packed.kind === 'ready' ? packed.parameters : NO_PARAMETERS;
    const life = new CollectorLifecycle(
      { pack: packed.pack, collector: ready, parameters },
      { clock, host, groups, cpuMs, memory: this.memory, agent: this.#deps.agent ?? NO_AGENT },
    );
    this.#lives.set(ready.name, life);
    if (packed.kind === 'broken') {
      life.setStatus({ state: 'error', reason: packed.reason, fix: packed.fix });
      log.error('failed to load collector', { collector: ready.name, reason: packed.reason });
    } else if (settings[ready.name]?.enabled === false) {
      life.setStatus({
        state: 'not-eligible',
        reason: `disabled in the agent's configuration (collectors.${ready.name}.enabled)`,
        fix: '',
      });
    } else {
      this.#active.add(ready.name);
      life.intervalMs = this.#intervalOf(life, this.#wantedMs);
    }
  }

  /** New parameters may enable it. Its checks would be unknown, and alert, until its next turn. */
  #retryIfUnconfigured(name: string, { status, intervalMs }: CollectorLifecycle): void {
    const isUnconfigured = ['not-eligible', 'missing-configuration'].includes(status.state);
    if (isUnconfigured && this.#active.has(name)) this.#scheduler.add({ name, intervalMs });
  }

  #replace(name: string, packed: PackedCollector): void {
    this.#lives.get(name)?.end();
    this.#active.delete(name);
    this.#add(packed);
    const life = this.#lives.get(name);
    if (life === undefined || !this.#started) return;
    this.#scheduler.remove(name);
    if (this.#active.has(name)) this.#scheduler.add({ name, intervalMs: life.intervalMs });
    this.#reporter.status(life.status);
  }

  #drop(name: string): void {
    const life = this.#lives.get(name);
    life?.end();
    life?.setStatus({
      state: 'not-eligible',
      reason: 'no longer provided by any pack',
      fix: '',
    });
    if (life !== undefined) this.#reporter.status(life.status);
    this.#lives.delete(name);
    this.#active.delete(name);
    this.#scheduler.remove(name);
  }

  #find(name: string): CollectorLifecycle {
    const life = this.#lives.get(name);
    if (life === undefined) throw unknownCollector(name, [...this.#lives.keys()]);
    return life;
  }

  #intervalOf(
    { collector }: CollectorLifecycle,
    wantedMs: Readonly<Record<string, number>>,
  ): number {
    const { name } = collector;
    const own = this.#deps.settings[name]?.intervalMs;
    const wanted = Object.hasOwn(wantedMs, name) ? wantedMs[name] : undefined;
    return own ?? wanted ?? collector.intervalMs;
  }

  async #runScheduled(name: string, atMs: number): Promise<void> {
    const life = this.#lives.get(name);
    if (life === undefined) return;
    this.#lookAtClock();
    await this.#run(life, atMs);
  }

  async #run(life: CollectorLifecycle, atMs = this.#deps.clock.wallMs()): Promise<void> {
    const before = life.status;
    const end = await life.start(atMs);
    const isCurrent = this.#lives.get(life.collector.name) === life;
    if (this.#stopped || !isCurrent) return;
    if (end === undefined) {
      // The cause of a hang has changed.
      if (life.status.reason !== before.reason)
        this.#deps.onRun?.(life.collector.name, life.status);
      return;
    }
    try {
      this.#reporter.runEnded(before, life, end);
    } catch (error) {
      this.#deps.log.error('a report was lost', { reason: messageOf(error) });
    }
    this.#afterRun(life, before, end);
    this.#deps.onRun?.(life.collector.name, life.status);
  }

  #afterRun(life: CollectorLifecycle, before: CollectorStatus, end: RunEnd): void {
    const { name } = life.collector;
    if (end.wantsRates) this.#scheduler.runAfter(name, RATES_AFTER_MS);
    else if (life.isStarved && life.intervalMs > STARVED_RETRY_MS)
      this.#scheduler.runAfter(name, STARVED_RETRY_MS);
    const { state, reason } = life.status;
    if (state === before.state && reason === before.reason) return;
    if (state === 'error') this.#deps.log.warn('collector failed', { collector: name, reason });
    else this.#deps.log.debug('collector changed', { collector: name, state, reason });
  }

  #lookAtClock(): void {
    const { clock, sink, log } = this.#deps;
    const jumpMs = this.#clockWatch.jumpMs();
    if (jumpMs === 0) return;
    const text = `wall clock went ${jumpMs > 0 ? 'forward' : 'back'} by ${formatDuration(jumpMs)}: the time was changed, or the host was suspended`;
    log.warn('clock jumped', { jumpMs });
    sink.event({ kind: 'clock-jumped', atMs: clock.wallMs(), text });
  }
}

function reportOf(life: CollectorLifecycle): CollectorReport {
  return { ...life.status, ...life.cost };
}

const NO_GROUPS: ReadonlySet<string> = new Set();

const NO_PARAMETERS: CollectorParameters = {
  text: noParameter,
  whole: noParameter,
  number: noParameter,
  flag: noParameter,
  texts: noParameter,
};

function noParameter(name: string): never {
  throw new Error(`Parameter ${name} not found: the collector could not be loaded.`);
}

/** Makes a collector that failed to load visible. It never runs. */
function placeholder({ name, pack }: BrokenCollector) {
  return {
    name,
    summary: `A collector of the pack ${pack} that could not be loaded.`,
    intervalMs: 10_000,
    shape: group({}),
    async collect(): Promise<never> {
      throw new Error(`the collector ${name} could not be loaded`);
    },
  };
}
