import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { ProbedMonitor } from '@/common/monitoring/monitor';
import { monitorLabel } from '@/common/monitoring/monitor-label';
import { plainResult, withLostVotes } from '@/common/monitoring/monitor-state';
import type { MonitorResult } from '@/common/monitoring/monitor-view';
import { PROBE_TIMEOUT_MS_LIMIT, SHORT_PROBE_MS_MAX } from '@/common/monitoring/probe-definition';
import { durationMs } from '@/common/monitoring/probe-fields';
import type { DeployedMonitor } from './deployed-monitors';
import type { MonitorRecorder } from './monitor-recorder';

/** The interval while no node could probe, and by default while a failure is unconfirmed. */
const RETRY_MS = 5_000;
/** Spreads the probes after a start or an import. */
const STARTS_PER_SECOND = 100;
const BURST_MAX = 2 * STARTS_PER_SECOND;

export interface ProbeSchedulerDeps {
  readonly clock: Clock;
  readonly probe: (name: string, definition: ProbedMonitor) => Promise<MonitorResult>;
}

interface Schedule {
  readonly name: string;
  readonly sha256: string;
  readonly definition: ProbedMonitor;
  dueMs: number;
  /** Set until the result is recorded. */
  startedMs?: number | undefined;
  result?: MonitorResult | undefined;
  /** When the last result was recorded. */
  recordedMs?: number;
  /** A failure is unconfirmed. */
  isRetrying?: boolean;
}

/** Decides when each monitor is probed. */
export class ProbeScheduler {
  readonly #deps: ProbeSchedulerDeps;
  readonly #onResult: () => void;
  #schedules = new Map<string, Schedule>();
  #starts = BURST_MAX;
  #refilledMs = 0;

  constructor(deps: ProbeSchedulerDeps, onResult: () => void) {
    this.#deps = deps;
    this.#onResult = onResult;
  }

  /** Discards a running probe, and makes the monitor due. */
  restart(name: string): void {
    this.#schedules.delete(name);
  }

  /** Brings the next probe forward, but to no sooner than a retry would run. */
  expedite(name: string): void {
    const schedule = this.#schedules.get(name);
    if (schedule?.recordedMs === undefined || schedule.startedMs !== undefined) return;
    const pauseMs = schedule.isRetrying ? retryMsOf(schedule.definition) : RETRY_MS;
    schedule.dueMs = Math.min(schedule.dueMs, schedule.recordedMs + pauseMs);
  }

  /** Records finished probes and starts due ones, longest overdue first. */
  advance(monitors: readonly DeployedMonitor[], recorder: MonitorRecorder): void {
    const nowMs = this.#deps.clock.nowMs();
    const schedules = monitors.flatMap(({ name, sha256, definition }): Schedule[] => {
      if (definition === null || definition.type === 'heartbeat' || definition.paused) return [];
      const known = this.#schedules.get(name);
      return [known?.sha256 === sha256 ? known : { name, sha256, definition, dueMs: 0 }];
    });
    this.#schedules = new Map(schedules.map((schedule) => [schedule.name, schedule]));
    for (const schedule of schedules) this.#record(schedule, recorder);
    this.#starts = Math.min(
      BURST_MAX,
      this.#starts + ((nowMs - this.#refilledMs) * STARTS_PER_SECOND) / 1_000,
    );
    this.#refilledMs = nowMs;
    const due = schedules
      .filter(({ startedMs, dueMs }) => startedMs === undefined && dueMs <= nowMs)
      .sort((a, b) => a.dueMs - b.dueMs)
      .slice(0, Math.floor(this.#starts));
    this.#starts -= due.length;
    for (const schedule of due) void this.#start(schedule, nowMs);
  }

  #record(schedule: Schedule, recorder: MonitorRecorder): void {
    const { name, definition, result, startedMs = 0, dueMs } = schedule;
    if (result === undefined) return;
    const { clock } = this.#deps;
    const intervalMs = durationMs(definition.interval);
    const retryMs = retryMsOf(definition);
    const isLong = durationMs(definition.timeout) > SHORT_PROBE_MS_MAX;
    const policy = {
      attempts: definition.attempts,
      // A long probe may wait for another before it runs, which must not make its status stale.
      intervalMs: Math.max(intervalMs, retryMs) + (isLong ? PROBE_TIMEOUT_MS_LIMIT : 0),
      isPaused: false,
      awaitsNodes: true,
    };
    const counted = withLostVotes(result, recorder.status(name)?.nodes ?? [], definition.quorum);
    const status = recorder.record(
      monitorLabel(name, definition),
      counted,
      policy,
      Math.round(clock.wallMs()),
    );
    recorder.recordProbe(name, counted);
    const isUnsure = status.failingSinceMs !== null || status.state === 'unknown';
    // A slightly late start does not shift the following ones.
    const baseMs = dueMs > 0 && startedMs - dueMs < intervalMs / 2 ? dueMs : startedMs;
    const pauseMs = counted.state === 'unknown' ? RETRY_MS : retryMs;
    schedule.dueMs = isUnsure ? clock.nowMs() + pauseMs : baseMs + intervalMs;
    schedule.isRetrying = status.failingSinceMs !== null;
    schedule.recordedMs = clock.nowMs();
    schedule.result = undefined;
    schedule.startedMs = undefined;
  }

  async #start(schedule: Schedule, nowMs: number): Promise<void> {
    schedule.startedMs = nowMs;
    const startedMs = Math.round(this.#deps.clock.wallMs());
    const result = await this.#deps
      .probe(schedule.name, schedule.definition)
      .catch((error: unknown) => plainResult('unknown', messageOf(error)));
    schedule.result = { ...result, startedMs };
    this.#onResult();
  }
}

function retryMsOf({ retry_interval }: ProbedMonitor): number {
  return retry_interval === undefined ? RETRY_MS : durationMs(retry_interval);
}
