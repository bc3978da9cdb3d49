import type { ReportSink } from '@/agent/collectors/report-sink';
import { definitionFingerprints } from '@/agent/packs/definition-fingerprint';
import { findDefinition } from '@/agent/packs/find-definition';
import { type LoadFailureOf, NO_LOAD_FAILURE } from '@/agent/packs/load-failure';
import { type CollectorTiming, RunSchedule } from '@/agent/platform/run-schedule';
import { StateWriter } from '@/agent/platform/state-writer';
import { rankOf } from '@/common/base/check-counts';
import { isProblem, type ResultState } from '@/common/base/check-state';
import type { Cancel, Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import { createPath } from '@/common/expression/path';
import type { CheckEvent, CheckResult } from '@/common/monitoring/check';
import { afterEnd, type CheckLifecycle, type Instant } from '@/common/monitoring/check-lifecycle';
import type {
  CheckExplanation,
  CheckHistoryEntry,
  CheckReport,
} from '@/common/monitoring/check-report';
import type { ItemStatus } from '@/common/monitoring/check-status';
import type { CheckTraits } from '@/common/monitoring/check-traits';
import {
  type Applicability,
  applicability,
  findInterruption,
  type Interruption,
} from './applicability';
import { type CheckContextDeps, CheckContexts } from './check-contexts';
import type { CheckEntry } from './check-entry';
import { CheckHistory } from './check-history';
import type { CheckStore, StoredChecks } from './check-store';
import { CLOCK_COLLECTOR, ClockStepHold } from './clock-step-hold';
import type { CompiledCheck } from './compiled-check';
import { explainCheck } from './explain-check';
import type { ItemRegistry } from './item-registry';
import { type CheckPack, loadChecks } from './load-checks';
import { createCheckRun, missingValueResult, plainResult, type RunCheck } from './run-check';
import { type ItemRun, runItems } from './run-items';
import { StalenessWatch } from './staleness-watch';
import { withStarvation } from './starved-results';
import { type CollectorStateOf, WarmUp } from './warm-up';

interface CheckRunnerDeps extends CheckContextDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly sink: Pick<ReportSink, 'samples'>;
  readonly store: CheckStore;
  readonly collectorState?: CollectorStateOf;
  /** Whether the agent gets too little CPU time. */
  readonly isStarved?: () => boolean;
  /** `PATH` of the programs that checks run. */
  readonly searchPath: string;
  /** Programs that run outside the service's sandbox. */
  readonly privileged?: readonly string[] | undefined;
  /**
   * Called when a check has run, become stale or is not applicable. Receives its current status and
   * the resulting events, excluding attempts.
   */
  readonly onChange?: (report: CheckReport, events: readonly CheckHistoryEntry[]) => void;
  /** Receives the events of removed checks. */
  readonly onEnd?: (events: readonly CheckHistoryEntry[]) => void;
}

/** A passive check result. */
export interface SubmittedResult {
  readonly state: ResultState;
  readonly output: string;
}

/** Groups often change several at a time. */
const GROUPS_SETTLE_MS = 100;
/** Every collector of a service has run again by then. */
const UNCONFIRMED_MS_MAX = 180_000;

/** Runs this host's checks, stores their states and detects stale ones. */
export class CheckRunner {
  readonly #deps: CheckRunnerDeps;
  #entries: ReadonlyMap<string, CheckEntry> = new Map();
  readonly #running = new Map<string, Promise<void>>();
  readonly #history = new CheckHistory();
  readonly #schedule: RunSchedule;
  readonly #runCheck: RunCheck;
  readonly #stop = new AbortController();
  /** Restored states of checks not yet loaded in this run. */
  readonly #retained: Map<string, CheckLifecycle>;
  readonly #retainedItems: Map<string, ItemRegistry>;
  readonly #contexts: CheckContexts;
  readonly #stateWriter: StateWriter;
  /** Checks that were not steady at some time since the last complete write. */
  readonly #unsteady = new Set<string>();
  readonly #unsteadyWriter: StateWriter;
  readonly #watch: StalenessWatch;
  readonly #warmUp: WarmUp;
  readonly #stepHold: ClockStepHold;
  #cancelLook: Cancel | undefined;

  constructor(deps: CheckRunnerDeps) {
    this.#deps = deps;
    this.#warmUp = new WarmUp(deps.clock, deps.collectorState);
    const synchronized = createPath('collector', [CLOCK_COLLECTOR, 'synchronized']);
    const kept = deps.store.read(deps.clock.nowMs());
    this.#stepHold = new ClockStepHold(
      {
        clock: deps.clock,
        entries: () => this.#entries.values(),
        collectorState: deps.collectorState,
        isSynchronized: () => deps.evaluator.surroundings().scope.lookup(synchronized) === true,
      },
      kept.clockStep,
    );
    this.#retained = new Map(kept.lives);
    this.#retainedItems = new Map(kept.items);
    this.#contexts = new CheckContexts(deps);
    this.#history.add(kept.history);
    this.#stateWriter = new StateWriter({ clock: deps.clock, write: () => this.#write() });
    const { clock, searchPath, privileged } = deps;
    this.#unsteadyWriter = new StateWriter({ clock, write: () => this.#writeUnsteady() });
    this.#watch = new StalenessWatch({ clock, look: (lostMs) => this.#lookAll(lostMs) });
    this.#runCheck = createCheckRun({ clock, searchPath, privileged, signal: this.#stop.signal });
    const run = (id: string): void => {
      if (!this.#entries.get(id)?.isStillExcluded) void this.#run(id);
    };
    this.#schedule = new RunSchedule({ clock: deps.clock, random: deps.random, run });
  }

  /**
   * Replaces all checks with those of these packs. Existing checks keep their state, so packs can
   * be reloaded at any time. A check that stops loading becomes unknown.
   */
  load(packs: readonly CheckPack[], failureOf: LoadFailureOf = NO_LOAD_FAILURE): void {
    const { evaluator, log } = this.#deps;
    const at = this.#at();
    const { language } = evaluator;
    const before = this.#entries;
    this.#entries = loadChecks(packs, {
      language,
      log,
      at,
      before,
      failureOf,
      retained: this.#retained,
      retainedItems: this.#retainedItems,
    });
    const lives = [...this.#retained, ...[...before].map(([id, { life }]) => [id, life] as const)];
    const ended = removedChecks(lives, (id) => this.#entries.has(id), at);
    // A check that is removed and added again starts without its restored state.
    this.#retained.clear();
    this.#retainedItems.clear();
    this.#contexts.baselines.keepOnly((id) => this.#entries.has(id));
    this.#stepHold.keepOnly((id) => this.#entries.has(id));
    if (ended.length > 0) {
      this.#remember(ended);
      this.#deps.onEnd?.(ended);
    }
    const markOf = definitionFingerprints(packs);
    this.#schedule.replace([...this.#entries.values()].flatMap((entry) => entry.jobs(markOf)));
  }

  start(): void {
    this.#watch.start();
  }

  /** Terminates running programs and persists the states. */
  stop(): void {
    this.#stop.abort();
    this.#schedule.stop();
    this.#watch.stop();
    this.#cancelLook?.();
    this.#stateWriter.stop();
    this.#unsteadyWriter.stop();
    this.#contexts.baselines.stop();
  }

  /** Call when a collector's data is updated or removed. */
  collectorRan(name: string, timing?: CollectorTiming): void {
    this.#warmUp.collectorRan(name);
    this.#stepHold.collectorRan(name, timing?.durationMs);
    this.#schedule.collectorRan(name, timing);
  }

  /** Call when the node joins or leaves a group, which may change which checks apply. */
  groupsChanged(): void {
    this.#cancelLook ??= this.#deps.clock.after(GROUPS_SETTLE_MS, () => {
      this.#cancelLook = undefined;
      for (const entry of this.#entries.values()) void this.#lookAgain(entry);
    });
  }

  reports(): CheckReport[] {
    return [...this.#entries.values()].map(({ report }) => report);
  }

  /** The items of every check that declares this kind. */
  itemsOfKind(kind: CheckTraits['itemKind']): ItemStatus[] {
    const entries = [...this.#entries.values()];
    return entries.flatMap((entry) =>
      entry.check.traits.itemKind === kind ? (entry.report.items ?? []) : [],
    );
  }

  states(): Pick<CheckReport, 'applies' | 'state'>[] {
    return [...this.#entries.values()].map(({ applies, life }) => ({ applies, state: life.state }));
  }

  /**
   * @param name `linux.memory`, or `memory` if unique among applicable checks
   * @throws {AppError} NOT_FOUND
   */
  report(name: string): CheckReport {
    return this.#find(name).report;
  }

  /** Undefined for a check that is not loaded or does not apply. */
  applicableReport(id: string): CheckReport | undefined {
    const entry = this.#entries.get(id);
    return entry?.applies ? entry.report : undefined;
  }

  definitions(): CompiledCheck[] {
    return [...this.#entries.values()].map(({ check }) => check);
  }

  /** The files whose errors a check reports as its result. */
  unloadedPaths(): ReadonlySet<string> {
    const unloaded = [...this.#entries.values()].filter(({ loadError }) => loadError !== undefined);
    return new Set(unloaded.map(({ check }) => check.file.path));
  }

  /** The events of whole checks, or those of one item. Oldest first. */
  history(item?: string): readonly CheckHistoryEntry[] {
    return this.#history.entries.filter((entry) => entry.item === item);
  }

  /** @throws {AppError} NOT_FOUND */
  explain(name: string, item?: string): Promise<CheckExplanation> {
    return explainCheck(this.#find(name), this.#contexts, item);
  }

  /**
   * Stops expecting an item, in every check where it is missing or differs from what was learned.
   * The ID of a check without items accepts its unusual values.
   * @returns the IDs of those checks
   */
  forget(item: string): string[] {
    const { baselines } = this.#contexts;
    if (this.#entries.get(item)?.check.items === null && baselines.accept(item)) {
      void this.#run(item);
      return [item];
    }
    const entries = [...this.#entries.values()].filter(({ report }) =>
      report.items?.some(({ name, canForget }) => canForget && name === item),
    );
    for (const entry of entries) {
      baselines.accept(entry.check.id, item);
      this.#happened(entry, entry.forget(item, this.#at()));
    }
    return entries.map(({ check }) => check.id);
  }

  /** @throws {AppError} NOT_FOUND; CONFLICT unless the check is passive and applies to this host */
  submitResult(name: string, { state, output }: SubmittedResult): CheckReport {
    const entry = this.#find(name);
    if (entry.check.definition.source.kind !== 'passive') {
      throw new AppError(
        'CONFLICT',
        `Check ${entry.check.id} is active. Submitting results requires passive: true.`,
      );
    }
    const { id, applies, reason } = entry.report;
    if (!applies)
      throw new AppError('CONFLICT', `Check ${id} does not apply to this node: ${reason}.`);
    this.#take(entry, plainResult(state, output));
    return entry.report;
  }

  /**
   * Runs a check immediately.
   * @throws {AppError} NOT_FOUND; CONFLICT for a passive check
   */
  async run(name: string): Promise<CheckReport> {
    const entry = this.#find(name);
    const { id, definition } = entry.check;
    if (definition.source.kind === 'passive') {
      throw new AppError('CONFLICT', `Cannot run passive check ${id}. Submit a result instead.`);
    }
    await this.#run(id);
    return this.#find(id).report;
  }

  #find(name: string): CheckEntry {
    return findDefinition(this.#entries, 'check', name, ({ applies }) => applies);
  }

  /** Concurrent calls for a check share the run in progress. */
  #run(id: string): Promise<void> {
    const inFlight = this.#running.get(id);
    if (inFlight !== undefined) return inFlight;
    const run = this.#runOnce(id).finally(() => this.#running.delete(id));
    this.#running.set(id, run);
    return run;
  }

  async #runOnce(id: string): Promise<void> {
    const entry = this.#entries.get(id);
    if (entry === undefined || this.#stop.signal.aborted) return;
    if (this.#warmUp.lacksData(entry)) return this.#wait(entry);
    try {
      const found = await this.#found(entry);
      if (this.#stop.signal.aborted) return;
      // The packs were reloaded in the meantime, so this result is for an obsolete definition.
      if (!this.#isInForce(entry)) return await this.#runOnce(id);
      if (found !== undefined && this.#warmUp.isNothing(entry, found)) this.#wait(entry);
      else if (found !== undefined) this.#take(entry, found);
      else this.#deps.onChange?.(entry.report, []);
    } catch (error) {
      this.#deps.log.error('a check failed', { check: id, reason: messageOf(error) });
    }
  }

  #wait(entry: CheckEntry): void {
    const remainingMs = this.#warmUp.remainingMs(entry);
    // After the warm-up, a check that keeps waiting becomes stale.
    if (remainingMs > 0) entry.wait(this.#at());
    this.#schedule.tryAgain(entry.check.id);
    // A collector without rates may not run again for hours.
    if (this.#warmUp.awaitsRates(entry)) this.#schedule.runWithin(entry.check.id, remainingMs);
  }

  #isInForce(entry: CheckEntry): boolean {
    return this.#entries.get(entry.check.id) === entry;
  }

  /** @returns `undefined` if the check does not apply to this host, or must wait for a service */
  async #found(entry: CheckEntry): Promise<CheckResult | ItemRun | undefined> {
    const selection = await this.#look(entry);
    if (!selection.applies) return undefined;
    if (entry.loadError !== undefined) return plainResult('unknown', entry.loadError);
    if (selection.failure !== undefined) return missingValueResult(selection.failure);
    const contexts = this.#contexts;
    if (entry.check.items !== null) {
      const isMissing = (name: string) =>
        [...this.#entries.values()].some((one) => one.misses(name));
      const isCoveredUnit = (unit: string): boolean =>
        [...this.#entries.values()].some((one) => one.reportsOutageOf(unit));
      const run = this.#runCheck;
      return runItems(entry, entry.check.items, { contexts, run, isMissing, isCoveredUnit });
    }
    contexts.beginRun(entry);
    if (entry.overrides.length === 0) {
      entry.results.result ??= await contexts.measure(entry, this.#runCheck);
      return entry.results.result;
    }
    let worst: CheckResult | undefined;
    let holds = false;
    for (const variant of contexts.variants(entry)) {
      const result = await contexts.measure(entry, this.#runCheck, { variant });
      holds ||= result.holds;
      if (worst !== undefined && rankOf(result.state) >= rankOf(worst.state)) continue;
      entry.variant = variant;
      worst =
        variant.mount === '' ? result : { ...result, output: `${variant.mount}: ${result.output}` };
    }
    return worst && { ...worst, holds };
  }

  /** @returns whether it is for this machine */
  async #look(entry: CheckEntry): Promise<Applicability> {
    const { check } = entry;
    // A former definition may have had conditions.
    const isForAll = check.condition === null && check.isFor === null;
    let found: Applicability = { applies: true };
    const isUnchanged = this.#contexts.watchApplicability(entry);
    if (!this.#contexts.isEnabled(entry))
      found = { applies: false, reason: 'disabled by an override' };
    else if (!isForAll) {
      const [around, groups] = [this.#contexts.ofCheck(entry)(), this.#deps.groups()];
      found = await applicability(check, around, groups, entry.life.state !== 'pending');
      if (!found.applies && found.isAbsent && entry.expectsItems) found = { applies: true };
      const interruption = this.#interruptionOf(entry, found);
      if (interruption?.is === 'failure') found = { applies: true, failure: interruption.failure };
      if (this.#waitsFor(interruption, entry)) return found;
    }
    const events = entry.applyIf(found, this.#at(), isUnchanged);
    if (events.length > 0 && this.#isInForce(entry)) this.#happened(entry, events);
    return found;
  }

  #interruptionOf(entry: CheckEntry, { applies }: Applicability): Interruption | undefined {
    if (applies || entry.check.isFor?.(this.#deps.groups()) === false) return undefined;
    const found = entry.hasStateToKeep
      ? findInterruption(entry.check, this.#contexts.ofCheck(entry)())
      : undefined;
    if (found?.is === 'failure') return found;
    return this.#stepHold.holds(entry) ? { is: 'clock-step' } : found;
  }

  /** An outage of the service ends neither its other problems nor what was learned about it. */
  #waitsFor(interruption: Interruption | undefined, entry: CheckEntry): boolean {
    const at = this.#at();
    const sinceMs =
      interruption?.is === 'unconfirmed' ? (entry.unconfirmedSinceMs ?? at.nowMs) : undefined;
    entry.unconfirmedSinceMs = sinceMs;
    const isRecent = sinceMs !== undefined && at.nowMs - sinceMs < UNCONFIRMED_MS_MAX;
    const isLasting = interruption?.is === 'outage' || interruption?.is === 'clock-step';
    if (!isLasting && !isRecent) return false;
    entry.wait(at);
    return true;
  }

  /** A check that has become applicable runs immediately. */
  async #lookAgain(entry: CheckEntry): Promise<void> {
    if (this.#warmUp.lacksData(entry)) return;
    const { applies: did, reason: reasonBefore } = entry.report;
    const does = (await this.#look(entry)).applies;
    if (!this.#isInForce(entry)) return;
    if (did !== does) this.#stateWriter.remember(true);
    // No scheduled run reports the reason of a check that stays excluded.
    if (did !== does || reasonBefore !== entry.report.reason)
      this.#deps.onChange?.(entry.report, []);
    if (does && !did && entry.check.definition.source.kind !== 'passive') {
      await this.#run(entry.check.id);
    }
  }

  #take(entry: CheckEntry, found: CheckResult | ItemRun): void {
    const at = this.#at();
    const explained = this.#deps.isStarved?.() ? withStarvation(entry, found) : found;
    this.#happened(entry, entry.take(this.#stepHold.review(entry, explained), at));
    this.#schedule.pace(entry.check.id, entry.paceMs);
    if (entry.life.state === 'pending' && entry.life.soft?.state === 'unknown') {
      this.#schedule.tryAgain(entry.check.id);
    }
    const samples = entry.series.samples(found.perfdata);
    if (samples.length > 0) this.#deps.sink.samples(at.wallMs, samples);
  }

  #happened(entry: CheckEntry, events: readonly CheckEvent[]): void {
    const { check } = entry;
    const entries = events.map((event) => ({ check: check.id, ...event }));
    const changes = entries.filter(({ kind }) => kind !== 'attempt');
    this.#remember(changes);
    if (entry.items.hasLearned) this.#stateWriter.remember(true);
    else this.#stateWriter.rememberLazily();
    this.#rememberUnsteady(entry, changes);
    entry.items.hasLearned = false;
    this.#deps.onChange?.(entry.report, changes);
  }

  /** After a crash, an older state would close the alert of a reported problem, or open it again. */
  #rememberUnsteady({ check, isSteady }: CheckEntry, changes: readonly CheckHistoryEntry[]): void {
    const isAlerting = changes.some(
      (one) => one.kind === 'state' && (isProblem(one.from) || isProblem(one.to)),
    );
    if (isAlerting || !isSteady) this.#unsteady.add(check.id);
    if (isAlerting) this.#unsteadyWriter.rememberNow();
    else if (this.#unsteady.has(check.id)) this.#unsteadyWriter.remember(false);
  }

  #remember(changes: readonly CheckHistoryEntry[]): void {
    this.#history.add(changes);
    logChanges(this.#deps.log, changes);
    if (changes.length > 0) this.#stateWriter.remember(true);
  }

  #lookAll(lostMs: number): void {
    this.#stepHold.look();
    for (const entry of this.#entries.values()) {
      // Nothing else re-evaluates whether a passive check applies.
      if (entry.check.definition.source.kind === 'passive') void this.#lookAgain(entry);
      const events = entry.look(lostMs, this.#at());
      if (events.length > 0) this.#happened(entry, events);
    }
  }

  #write(): void {
    this.#unsteady.clear();
    this.#deps.store.write(this.#stored(), this.#deps.clock.nowMs());
  }

  #writeUnsteady(): void {
    const { clock, store } = this.#deps;
    if (this.#unsteady.size > 0) store.writePartial(this.#stored(), this.#unsteady, clock.nowMs());
  }

  #stored(): StoredChecks {
    const lives = new Map([...this.#entries].map(([id, { life }]) => [id, life]));
    const items = new Map([...this.#entries].map(([id, entry]) => [id, entry.items]));
    return { lives, items, history: this.#history.entries, clockStep: this.#stepHold.stored };
  }

  #at(): Instant {
    const { clock } = this.#deps;
    return { nowMs: clock.nowMs(), wallMs: clock.wallMs() };
  }
}

/** Logs state changes. */
function logChanges(log: Log, changes: readonly CheckHistoryEntry[]): void {
  for (const change of changes) {
    if (change.kind !== 'state') continue;
    const { check, item, from, to } = change;
    if (to === 'stale') log.warn('check stopped running', { check });
    else log.info('check changed', { check, ...(item !== undefined && { item }), from, to });
  }
}

const REASON = 'its pack or file is no longer active on this node';

/** Events for checks of which only the saved state remains. */
function removedChecks(
  lives: Iterable<readonly [id: string, life: CheckLifecycle]>,
  isThere: (id: string) => boolean,
  at: Instant,
): CheckHistoryEntry[] {
  return [...lives].flatMap(([check, life]) =>
    isThere(check) ? [] : afterEnd(life, REASON, at).events.map((event) => ({ check, ...event })),
  );
}
