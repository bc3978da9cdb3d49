import type { FingerprintOf } from '@/agent/packs/definition-fingerprint';
import type { RunJob } from '@/agent/platform/run-schedule';
import { formatDuration } from '@/common/base/duration';
import { isOneOfUnits } from '@/common/base/pack-service';
import type { RootScope } from '@/common/expression/scope';
import { CHECK_OUTPUT_LENGTH, type CheckEvent } from '@/common/monitoring/check';
import { changePercent } from '@/common/monitoring/check-flapping';
import {
  afterEnd,
  afterPending,
  afterResult,
  afterStale,
  type CheckLifecycle,
  type CheckStep,
  type Instant,
  neverWorked,
} from '@/common/monitoring/check-lifecycle';
import type { CheckOverride } from '@/common/monitoring/check-override';
import type { CheckReport } from '@/common/monitoring/check-report';
import { pickResultCodes } from '@/common/monitoring/check-traits';
import { isNever } from '../expression/inputs';
import type { Applicability } from './applicability';
import type { CheckVariant } from './check-variants';
import type { CompiledCheck } from './compiled-check';
import { ItemRegistry } from './item-registry';
import { afterItems } from './item-summary';
import { PerfSeries } from './perf-series';
import { ResultCache } from './result-cache';
import type { ItemRun } from './run-items';
import type { LearnedResult } from './run-with-history';

/** A check's state before its definition was loaded. */
export interface CheckEntryHistory {
  readonly life: CheckLifecycle;
  readonly items?: ItemRegistry | undefined;
  /** The state was restored from an earlier run, and this run has no result yet. */
  readonly isRetained?: boolean;
  /** The check's previous definition, whose applicability holds until this one runs. */
  readonly former?: CheckEntry | undefined;
}

/** One check's definition, lifecycle and schedule. */
export class CheckEntry {
  readonly check: CompiledCheck;
  readonly parameters: RootScope;
  readonly series: PerfSeries;
  readonly items: ItemRegistry;
  readonly results = new ResultCache();
  life: CheckLifecycle;
  overrides: readonly CheckOverride[] = [];
  /** Why its definition no longer loads. `check` is then a placeholder. */
  loadError: string | undefined;
  /** The monotonic time since which its service may be stopping or starting. */
  unconfirmedSinceMs: number | undefined;
  /** The variant that produced the last result, for explanations. */
  variant: CheckVariant | undefined;
  #runs = 0;
  /** The monotonic time of the last result, or of the start of the wait for one. */
  #submittedMs: number;
  #applicability: Applicability;
  #isApplicabilityCurrent = isNever;
  #isSettled: boolean;

  constructor(
    check: CompiledCheck,
    parameters: RootScope,
    { life, items, former, isRetained = false }: CheckEntryHistory,
    nowMs: number,
  ) {
    this.#isSettled = former?.isSettled ?? !isRetained;
    this.#applicability = former === undefined ? { applies: true } : former.#applicability;
    this.#submittedMs = nowMs;
    this.check = check;
    this.parameters = parameters;
    this.life = life;
    this.items = (check.items && items) ?? new ItemRegistry();
    this.series = new PerfSeries(check.id);
  }

  /** @returns the resulting events */
  take(found: LearnedResult | ItemRun, at: Instant): readonly CheckEvent[] {
    this.#runs += 1;
    this.#isSettled = true;
    this.#submittedMs = at.nowMs;
    if ('outcomes' in found) {
      const events = this.items.update(found.outcomes, this.check, this.life, at);
      return [...events, ...this.#step(afterItems(this, this.items.all(), found, at))];
    }
    this.items.isOutdated = true;
    const { isLearning, ...plain } = found;
    const result = { ...plain, output: found.output.slice(0, CHECK_OUTPUT_LENGTH) };
    if (isLearning) return this.#step(afterPending({ ...this.life, soft: null }, result, at));
    return this.#step(afterResult(this.life, result, this.check.policy, at));
  }

  /** @returns the resulting events */
  forget(item: string, at: Instant): readonly CheckEvent[] {
    const events = this.items.forget(item, at);
    const { life } = this;
    if (this.items.isOutdated || life.state === 'stale' || life.last === null) return events;
    return [...events, ...this.#step(afterItems(this, this.items.all(), life.last, at))];
  }

  /** Whether it has learned items whose absence is a problem. */
  get expectsItems(): boolean {
    return this.#alertsOnAbsence && this.items.all().some(({ isRemembered }) => isRemembered);
  }

  /** Whether its end would close an alert, or discard what it has learned. */
  get hasStateToKeep(): boolean {
    if (this.life.problem !== null || this.expectsItems) return true;
    return (
      this.check.items?.usesMemory === true && this.items.all().some((item) => item.isRemembered)
    );
  }

  misses(name: string): boolean {
    const item = this.items.find(name);
    return this.#alertsOnAbsence && item?.isRemembered === true && item.isMissing;
  }

  /** Whether this is the availability check of the unit's service, and it has seen the outage. */
  reportsOutageOf(unit: string): boolean {
    const { service, units = [] } = this.check.traits;
    const isDown = service !== undefined && this.applies && this.life.last?.state === 'critical';
    return isDown && isOneOfUnits(unit, units);
  }

  get #alertsOnAbsence(): boolean {
    return this.check.items?.alertsOnAbsence === true;
  }

  /**
   * Checks for staleness.
   * @param lostMs time since the last call during which the agent was paused
   * @returns the resulting events
   */
  look(lostMs: number, at: Instant): readonly CheckEvent[] {
    this.#submittedMs = Math.min(at.nowMs, this.#submittedMs + lostMs);
    if (!this.#applicability.applies) return [];
    const silentMs = at.nowMs - this.#submittedMs;
    const { source } = this.check.definition;
    if (source.kind !== 'passive') {
      return this.#step(afterStale(this.life, silentMs, this.check.policy, at));
    }
    if (source.expectEveryMs === null || silentMs <= source.expectEveryMs + source.graceMs)
      return [];
    return this.life.state === 'critical' ? [] : this.#missed(source.expectEveryMs, at);
  }

  /** Records a run that had no data yet. */
  wait({ nowMs }: Pick<Instant, 'nowMs'>): void {
    this.#submittedMs = nowMs;
  }

  /** False while its state is restored from an earlier run. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  get applies(): boolean {
    return this.#applicability.applies;
  }

  /** Whether it does not apply, for a reason that has not changed since. */
  get isStillExcluded(): boolean {
    return !this.applies && this.#isApplicabilityCurrent();
  }

  /**
   * A check that no longer applies loses its state.
   * @param isCurrent tests whether this applicability still holds
   * @returns the resulting events
   */
  applyIf(applicability: Applicability, at: Instant, isCurrent = isNever): readonly CheckEvent[] {
    const before = this.#applicability.applies;
    this.#applicability = applicability;
    this.#isApplicabilityCurrent = isCurrent;
    if (applicability.applies || !(before || this.life.state !== 'pending')) return [];
    this.#submittedMs = at.nowMs;
    const { reason } = applicability;
    return [...this.items.clear(reason, at), ...this.#step(afterEnd(this.life, reason, at))];
  }

  /** Whether its last runs counted towards nothing: no attempts, and no end of flapping. */
  get isSteady(): boolean {
    const isSteady = ({ life }: { readonly life: CheckLifecycle }): boolean =>
      life.soft === null && life.recent.every((state) => state === life.recent[0]);
    return isSteady(this) && this.items.all().every(isSteady);
  }

  /** The delay between its last result and its next run. */
  get paceMs(): number {
    const { intervalMs, retryMs } = this.check.definition;
    const isWorse = [this, ...this.items.all()].some(
      ({ life }) => life.soft !== null && life.soft.state !== 'ok',
    );
    return isWorse ? (retryMs ?? intervalMs) : intervalMs;
  }

  /** Its scheduled jobs; none for a passive check. */
  jobs(markOf: FingerprintOf): readonly RunJob[] {
    const { id, collectors, definition, file } = this.check;
    const { source, intervalMs } = definition;
    return source.kind === 'passive' ? [] : [{ id, collectors, intervalMs, mark: markOf(file) }];
  }

  get report(): CheckReport {
    const { id, file, definition } = this.check;
    const { state, sinceMs, soft, isFlapping, recent, last } = this.life;
    const applicability = this.#applicability;
    const items = this.check.items && this.items.statuses(this.check, this.life);
    return {
      id,
      name: file.name,
      pack: file.pack,
      level: file.level,
      path: file.path,
      summary: definition.summary,
      way: definition.source.kind,
      state,
      sinceMs,
      applies: applicability.applies,
      reason: applicability.applies ? '' : applicability.reason,
      output: last?.output ?? '',
      perfdata: last?.perfdata ?? [],
      isFlapping: isFlapping || (items?.some((item) => item.isFlapping) ?? false),
      changePercent: changePercent(recent),
      soft: soft && { state: soft.state, attempt: soft.attempt },
      attempts: definition.attempts,
      forMs: definition.forMs,
      intervalMs: definition.intervalMs,
      lastResultMs: last?.atMs ?? null,
      durationMs: last?.durationMs ?? null,
      runs: this.#runs,
      traits: this.check.traits,
      ...pickResultCodes(last),
      ...(neverWorked(this.life) && { neverWorked: true }),
      ...(items && { items }),
    };
  }

  /** Skips soft attempts, which apply to results. The check is already overdue. */
  #missed(expectEveryMs: number, at: Instant): readonly CheckEvent[] {
    const silent = formatDuration(at.nowMs - this.#submittedMs);
    const output = `no result for ${silent}, expected every ${formatDuration(expectEveryMs)}`;
    const result = {
      state: 'critical',
      output,
      perfdata: [],
      durationMs: 0,
      holds: false,
    } as const;
    const policy = { ...this.check.policy, attempts: 1, forMs: 0, delay: null };
    return this.#step(afterResult(this.life, result, policy, at));
  }

  #step({ life, events }: CheckStep): readonly CheckEvent[] {
    this.life = life;
    return events;
  }
}
