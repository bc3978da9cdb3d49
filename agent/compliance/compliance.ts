import { definitionFingerprints } from '@/agent/packs/definition-fingerprint';
import { findDefinition } from '@/agent/packs/find-definition';
import type { Pack, PackFile } from '@/agent/packs/pack-tree';
import { type CollectorTiming, RunSchedule } from '@/agent/platform/run-schedule';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import {
  type ComplianceMode,
  type ComplianceReport,
  type ComplianceState,
  type PlannedRule,
  type RuleEvent,
  type RuleResult,
  ruleNote,
  worstState,
} from '@/common/compliance/compliance';
import { parseGeneratorId } from '@/common/compliance/generator-id';
import { backoffMs } from './applying/failures';
import type { PassQueue } from './applying/pass-queue';
import {
  type CompiledRule,
  type CompiledRules,
  runsOncePerZone,
} from './definitions/compiled-rules';
import type { DormantRules } from './definitions/dormant-rules';
import { type LoadedRules, loadedRules } from './definitions/loaded-rules';
import { FileWatch } from './inspection/file-watch';
import { enforcedRules, hasConverged, isEnforcing, type PassFile } from './planning/related-files';
import { isFailure, outcome, type RuleOutcome } from './planning/rule-outcome';
import { fileMark, type Step, stepKey } from './planning/step';
import type { RuleStateStore } from './rule-state-store';
import { isCorrection, slotWaitMs } from './safeguards/safeguards';

export interface ComplianceDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** The file system root. */
  readonly root: string;
  readonly passes: PassQueue;
  readonly turn: PassQueue['deps']['turn'];
  /** Disables enforcement, regardless of each file's mode. */
  readonly auditOnly?: boolean;
  readonly source: RuleSource;
  readonly memory: RuleStateStore;
  readonly dormant?: Pick<DormantRules, 'load' | 'activate'>;
  /**
   * Called after a rule file has run.
   * @param events the rules whose status changed
   * @param before the file's previous state
   */
  readonly onRun: (
    report: ComplianceReport,
    events: readonly RuleEvent[],
    before: ComplianceState,
  ) => void;
}

/** The parts of a pack that compliance uses. */
export type CompliancePack = Pick<Pack, 'name' | 'parameters' | 'templates' | 'ruleModes'> & {
  readonly files: Pick<Pack['files'], 'compliance' | 'generators'>;
};

/** Selects and compiles the pack files that contain rules. */
export interface RuleSource {
  readonly kind: keyof CompliancePack['files'];
  /** @throws {AppError} INVALID with the file, line and cause */
  compile(file: PackFile, pack: CompliancePack): CompiledRules;
}

interface Entry extends PassFile {
  readonly loadedMs: number;
  /** Scheduled runs are skipped until then. */
  idleUntilMs: number;
}

/** Lets a rollback revert its changes before the restored rules run. */
const DEPLOYED_MS = 100;
/** How often a rule asks again while it waits for the budget or for its first data. */
const RETRY_MS = 5_000;
/** A blocked generator runs with the rule that blocks it, and otherwise only this often. */
const BLOCKED_MS = 30_000;

/** How soon a rule notices that Raft is back, or that another host has retried its command. */
const ZONE_RETRY_MS = 15_000;

/** A request from the server times out after 45 seconds. */
const LAUNCH_DRAIN_MS = 35_000;

/** Rules that wait for collector data keep their previous state for this long. */
const WARM_UP_MS = 60_000;

/** New drift is inspected again before it alerts, because a package upgrade may be in progress. */
const RECHECK_MS = 15_000;

/** Schedules this host's rule files or its generators, and keeps their results. */
export class Compliance {
  readonly #deps: ComplianceDeps;
  readonly #entries = new Map<string, Entry>();
  readonly #schedule: RunSchedule;
  readonly #ranCollectors = new Set<string>();
  readonly #watch: FileWatch;
  readonly #startedMs: number;
  #hasLoaded = false;
  #stopped = false;

  constructor(deps: ComplianceDeps) {
    const { clock, random } = deps;
    this.#deps = deps;
    this.#startedMs = clock.nowMs();
    this.#schedule = new RunSchedule({ clock, random, run: (id) => this.#runScheduled(id) });
    this.#watch = new FileWatch({ ...deps, onChange: (id) => this.#runAgain(id) });
  }

  /** Replaces all rules with those of these packs. Invalid files are logged and skipped. */
  load(packs: readonly CompliancePack[]): void {
    const before = new Map(this.#entries);
    this.#entries.clear();
    for (const pack of packs) {
      for (const file of pack.files[this.#deps.source.kind])
        if (file.enabled) this.#add(file, pack, before);
    }
    for (const id of before.keys()) if (!this.#entries.has(id)) this.#watch.follow(id, new Set());
    this.#deps.dormant?.load(this.definitions());
    this.#deps.memory.keepOnly(new Set(this.#entries.keys()));
    this.#deps.passes.load(this.#deps.source.kind, [...this.#entries.values()], packs);
    const fingerprintOf = definitionFingerprints(packs);
    this.#schedule.replace(
      [...this.#entries.values()].map(({ compiled, hasRuleModes, settingsMark }) => {
        const { id, collectors, definition, file } = compiled;
        const mark = `${fingerprintOf(file)}${hasRuleModes ? settingsMark : ''}`;
        return { id, collectors, intervalMs: definition.intervalMs, mark };
      }),
    );
    // At startup, the first runs are spread out instead.
    if (this.#hasLoaded) this.#runUnconverged();
    this.#hasLoaded = true;
  }

  #runUnconverged(): void {
    for (const [id, entry] of this.#entries) {
      // The schedule cannot see that a secret has changed.
      const isDue = isEnforcing(entry)
        ? !hasConverged(entry)
        : entry.isPending && entry.report.rules.some(({ secrets }) => secrets !== undefined);
      if (isDue) this.#schedule.runWithin(id, DEPLOYED_MS);
    }
  }

  /** Lets runs in progress finish and starts no others. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#deps.passes.stop();
    this.#schedule.stop();
    this.#watch.stop();
    await this.settled();
    this.#deps.memory.stop();
  }

  /** Resolves when the runs currently in progress have finished. */
  async settled(): Promise<void> {
    await this.#deps.passes.settled();
  }

  /** Call when a collector's data is updated or removed. */
  collectorRan(name: string, timing?: CollectorTiming): void {
    this.#schedule.collectorRan(name, timing);
    if (this.#ranCollectors.has(name)) return;
    this.#ranCollectors.add(name);
    // On a slow host, a file runs before its collector, and would stay unknown for its interval.
    for (const [id, entry] of this.#entries) {
      const hasBegun = !entry.isPending || this.#deps.passes.auditOf(entry) !== undefined;
      if (hasBegun && entry.compiled.collectors.has(name)) this.#runAgain(id);
    }
  }

  /** Reruns files with pending remediation after the restrictions change. */
  retry(): void {
    for (const [id, entry] of this.#entries) {
      const isLeft = entry.report.state === 'drifted' || entry.report.state === 'error';
      if (isEnforcing(entry) && (isLeft || this.#deps.passes.isBusy)) this.#runAgain(id);
    }
    this.#deps.passes.checkWithdrawn();
  }

  /** Reruns the files whose enforcement a change of groups may affect. */
  groupsChanged(): void {
    const { passes } = this.#deps;
    // A pass in progress may have read the earlier groups.
    if (passes.isBusy) void passes.settled().then(() => this.#runInapplicable());
    this.#runInapplicable();
  }

  #runInapplicable(): void {
    for (const [id, entry] of this.#entries) {
      const isLeft = entry.report.rules.some(({ state }) => state === 'not-eligible');
      const hasSwitched = entry.report.rules.some(
        ({ name, mode = entry.report.mode }) => mode !== entry.modeOf(name),
      );
      if (!hasSwitched && (!isEnforcing(entry) || !isLeft)) continue;
      entry.isPending = true;
      this.#runAgain(id);
    }
  }

  reports(): readonly ComplianceReport[] {
    return [...this.#entries.values()].map(({ report }) => report);
  }

  /**
   * The state in upper case, as the original's expressions expect: `COMPLIANT`.
   * @param name a rule file or a single rule
   * @returns `undefined` for an unknown name
   */
  stateOf(name: string): string | undefined {
    const reports = this.reports();
    const found =
      reports.find(({ id, summary }) => [id, summary].includes(name)) ??
      reports.flatMap(({ rules }) => rules).find((rule) => rule.name === name);
    return found?.state.toUpperCase();
  }

  definitions(): readonly CompiledRules[] {
    return [...this.#entries.values()].map(({ compiled }) => compiled);
  }

  modeOf(id: string, rule: string): ComplianceMode | undefined {
    return this.#entries.get(id)?.modeOf(rule);
  }

  /** The rules that are enforced on this host, each with the ID of its file. */
  enforcedRules(): readonly (readonly [id: string, rule: CompiledRule])[] {
    return [...this.#entries].flatMap(([id, entry]) =>
      enforcedRules(entry).map((rule) => [id, rule] as const),
    );
  }

  /** Oldest first. */
  history(): readonly RuleEvent[] {
    return this.#deps.memory.history;
  }

  /**
   * Runs a rule file now. This also activates an original-format file that applies to no host,
   * except in bulk runs such as `compliance check`.
   * @param name `linux.passwd`, or `passwd` if unique
   * @param retried a rule with `once_per_zone` whose failed or lost run may be repeated
   * @throws {AppError} NOT_FOUND; CONFLICT if `retried` is not such a rule
   */
  async run(name: string, retried?: string): Promise<ComplianceReport> {
    const entry = this.#find(name);
    if (retried !== undefined && !this.#requestRetry(entry, this.#findRule(entry, retried))) {
      const message = `Only an enforced command rule with once_per_zone can be retried, and ${retried} is not one.`;
      throw new AppError('CONFLICT', message);
    }
    const state = entry.report.rules.find((rule) => rule.name === retried)?.state;
    if (state === 'compliant' || state === 'fixed') {
      const message = `${retried} has succeeded for the value that is deployed, so nothing was repeated. If a rollback has restored that value, deploy the failed one again without waves, and then retry.`;
      throw new AppError('CONFLICT', message);
    }
    this.#deps.turn.take();
    this.#deps.dormant?.activate(entry.compiled.id);
    entry.isLaunched = entry.compiled.file.root !== undefined && this.#deps.auditOnly !== true;
    this.#deps.passes.deps.lockout.holds.releaseFile(entry.key);
    await this.#launch(entry);
    return (this.#entries.get(entry.compiled.id) ?? entry).report;
  }

  /**
   * Runs a rule file now, with the same permissions as a scheduled run.
   * @throws {AppError} NOT_FOUND; CONFLICT for an audit-only file
   */
  async enforce(name: string): Promise<ComplianceReport> {
    const { id } = this.#find(name).compiled;
    if (!isEnforcing(this.#find(id))) {
      throw new AppError(
        'CONFLICT',
        `${id} is audit-only, so it changes nothing. To enforce it, set "mode: enforce".`,
      );
    }
    this.#deps.turn.take();
    this.#deps.dormant?.activate(id);
    await this.#launch(this.#find(id));
    return this.#find(id).report;
  }

  /** Runs a file for another member. Unlike an operator's request, this grants no slot. */
  async refresh(id: string): Promise<ComplianceReport> {
    await this.#deps.passes.launch(this.#find(id));
    return this.#find(id).report;
  }

  /**
   * Remediates one rule once. The allowlist, waivers and pauses apply as in a scheduled run.
   * @throws {AppError} NOT_FOUND; CONFLICT for an audit-only file without `includesAudit`
   */
  async fix(
    name: string,
    rule: string,
    includesAudit: boolean,
  ): Promise<Pick<ComplianceReport, 'rules'>> {
    const { id } = this.#find(name).compiled;
    await this.#deps.passes.auditOf(this.#find(id));
    const compiled = this.#findRule(this.#find(id), rule);
    if (this.#find(id).modeOf(rule) === 'audit' && !includesAudit) {
      throw new AppError(
        'CONFLICT',
        `${id} is audit-only, and changes are frozen or need approval. Deploy it with "mode: enforce", or run the command on the host.`,
      );
    }
    this.#deps.turn.take();
    this.#deps.passes.deps.lockout.holds.releaseFile(this.#find(id).key);
    // A retry runs with its file, because it may need the changes that its failure rolled back.
    const isRetry = this.#requestRetry(this.#find(id), compiled);
    await this.#launch(this.#find(id), isRetry ? undefined : rule);
    this.#schedule.runWithin(id, RECHECK_MS);
    return { rules: this.#find(id).report.rules.filter((each) => each.name === rule) };
  }

  /**
   * The planned changes of one file, or of all. All rules include the generators, as a pass does.
   * @throws {AppError} NOT_FOUND
   */
  async plan(name?: string): Promise<readonly PlannedRule[]> {
    const { passes, source } = this.#deps;
    if (name === undefined && source.kind === 'compliance') return passes.plan();
    const entries = name === undefined ? [...this.#entries.values()] : [this.#find(name)];
    const ids = new Map(entries.map(({ key, compiled }) => [key, compiled.id]));
    const plan = await passes.plan(entries);
    return plan.map((rule) => ({ ...rule, rules: ids.get(rule.rules) ?? rule.rules }));
  }

  /** An operator gets the result of the change, unless its drain takes too long. */
  async #launch(entry: Entry, rule?: string): Promise<void> {
    const { passes } = this.#deps;
    await passes.launch(entry, rule);
    const isQueued = entry.report.rules.some(({ hold }) => hold === 'slot');
    if (!isQueued || !passes.deps.drain?.isActive) return;
    await passes.deps.drain.ready(LAUNCH_DRAIN_MS);
    await passes.launch(entry, rule);
  }

  /** @returns whether it is an enforced rule with `once_per_zone` */
  #requestRetry(entry: Entry, rule: CompiledRule): boolean {
    const { name } = rule.definition;
    const isRetry = runsOncePerZone(rule) && entry.modeOf(name) !== 'audit';
    // The operator has not seen a failure that happens after the request.
    const hasFailed = entry.report.rules.some(
      (each) => each.name === name && each.hold === 'failed',
    );
    if (isRetry && hasFailed) this.#deps.passes.deps.zoneRuns.requestRetry(stepKey(entry, rule));
    return isRetry;
  }

  #findRule({ compiled: { id, rules } }: Entry, name: string): CompiledRule {
    const rule = rules.find(({ definition }) => definition.name === name);
    if (rule === undefined) throw new AppError('NOT_FOUND', `Rule ${name} not found in ${id}.`);
    return rule;
  }

  #find(name: string): Entry {
    // The dashboard shows a generator's reported ID.
    const isReported = this.#deps.source.kind === 'generators' && !this.#entries.has(name);
    return findDefinition(
      this.#entries,
      'rule set',
      (isReported && parseGeneratorId(name)) || name,
    );
  }

  #add(file: PackFile, pack: CompliancePack, before: ReadonlyMap<string, Entry>): void {
    try {
      // The pack store returns the same file only while its pack and all functions are unchanged.
      const previous = before.get(`${pack.name}.${file.name}`)?.compiled;
      const compiled = previous?.file === file ? previous : this.#deps.source.compile(file, pack);
      const known = before.get(compiled.id);
      const kept = known?.report ?? this.#deps.memory.of(compiled.id);
      const isThere = ({ name, version }: RuleResult) =>
        compiled.rules.some((rule) => rule.definition.name === name && rule.version === version);
      const { source, passes } = this.#deps;
      const loaded = loadedRules(source.kind, compiled, pack, passes.deps.evaluator);
      const report = this.#report(loaded, kept?.rules.filter(isThere) ?? [], kept?.sinceMs);
      this.#entries.set(compiled.id, this.#entryOf(loaded, report, known));
    } catch (error) {
      if (!AppError.is(error)) throw error;
      this.#deps.log.error('failed to load rules', { reason: error.message });
    }
  }

  #entryOf(loaded: LoadedRules, report: ComplianceReport, known: Entry | undefined): Entry {
    const { clock, passes } = this.#deps;
    const isSame = known !== undefined && fileMark(known) === fileMark(loaded);
    const loadedMs = clock.nowMs();
    // An unchanged file joins the correction, because its change may have failed with the other.
    const isCorrected = isCorrection(loaded.pack.name, passes.deps);
    const entry: Entry = {
      ...loaded,
      ...(known && { isLaunched: known.isLaunched, looked: known.looked }),
      report,
      isPending: !isSame || known.isPending,
      loadedMs,
      correctedMs: isCorrected ? loadedMs : undefined,
      idleUntilMs: 0,
      complete: (steps) => this.#complete(entry, steps),
    };
    return entry;
  }

  #runScheduled(id: string): void {
    const entry = this.#entries.get(id);
    if (entry !== undefined && this.#deps.clock.nowMs() >= entry.idleUntilMs)
      this.#deps.passes.schedule(entry);
  }

  /** A run in progress may have read the host before the change. */
  #runAgain(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    entry.idleUntilMs = 0;
    const again = (): void => this.#schedule.runWithin(id, 0);
    const running = this.#deps.passes.auditOf(entry);
    if (running === undefined) again();
    else void running.then(again);
  }

  /** @param steps all of the file's rules, or the one that was fixed */
  #complete(entry: Entry, steps: readonly Step[]): void {
    const { compiled, report: before } = entry;
    const { onRun, memory, auditOnly = false } = this.#deps;
    const isCurrent = this.#entries.get(compiled.id) === entry;
    // A reload replaced the entry. An unchanged file would otherwise wait for its whole interval.
    if (!isCurrent) this.#schedule.runWithin(compiled.id, 0);
    if (!isCurrent && steps.every(({ changeIds }) => changeIds.length === 0)) return;
    if (isCurrent && !this.#stopped && !auditOnly)
      this.#watch.follow(compiled.id, new Set(entry.looked));
    const known = new Map(before.rules.map((rule) => [rule.name, rule]));
    const results = compiled.rules.map((rule) => {
      const step = steps.find((each) => each.rule === rule);
      const kept = known.get(rule.definition.name);
      const found = step ? outcomeOf(step, kept) : { ...(kept ?? outcome('pending')), changes: [] };
      // A step without proof is unknown too, but does not wait for data.
      // Neither does one that asks the zone, whose earlier result may be that of another value.
      const asksZone = step?.runsOncePerZone === true && step.resolved !== undefined;
      return this.#result(rule, found, kept, step?.isCompliant !== true && !asksZone);
    });
    const sinceMs = worstOf(results) === before.state ? before.sinceMs : undefined;
    entry.report = this.#report(entry, results, sinceMs);
    entry.isPending &&= steps.length < results.length;
    const events = eventsOf(entry.report, before);
    memory.remember(entry.report, events);
    onRun(entry.report, events, before.state);
    this.#planNextRun(entry, steps, events);
  }

  #planNextRun(entry: Entry, steps: readonly Step[], events: readonly RuleEvent[]): void {
    const { id } = entry.compiled;
    const isNewDrift = events.some(
      ({ rule, from, to }) =>
        from === 'compliant' && to === 'drifted' && entry.modeOf(rule) === 'audit',
    );
    if (isNewDrift) this.#schedule.runWithin(id, RECHECK_MS);
    const { states } = this.#deps.passes.deps;
    if (steps.some((step) => step.isEnforced && step.resolved && states.of(step.key).watched))
      this.#schedule.runWithin(id, RECHECK_MS);
    const held = steps.filter(({ isEnforced, result }) => isEnforced && result.hold !== undefined);
    for (const step of held)
      this.#schedule.runWithin(id, zoneRetryMs(step) ?? this.#retryMs(entry, step));
    const isBlocked = held.some(
      ({ cause, result }) => cause?.runsProgram === true && result.hold !== 'slot',
    );
    const isIdle = isBlocked && entry.kind === 'generators';
    entry.idleUntilMs = isIdle ? this.#deps.clock.nowMs() + BLOCKED_MS : 0;
  }

  /** When a held rule may be able to continue. */
  #retryMs({ loadedMs }: Entry, step: Step): number {
    const { clock, passes } = this.#deps;
    const { hold } = step.result;
    if (hold === 'slot') return slotWaitMs(step.cause ?? step, passes.deps);
    if (hold === 'interruption') return BLOCKED_MS;
    if (hold === 'failed' && step.failure !== undefined && step.cause === undefined)
      return Math.max(RETRY_MS, backoffMs(step, clock.wallMs()));
    const isEarly = hold === 'unknown' && clock.nowMs() - loadedMs < WARM_UP_MS;
    if (hold === 'budget' || isEarly || step.cause?.isCompliant) return RETRY_MS;
    return step.cause === undefined ? Number.POSITIVE_INFINITY : 2 * BLOCKED_MS;
  }

  #result(
    rule: CompiledRule,
    found: RuleOutcome,
    known: RuleResult | undefined,
    mayLackData: boolean,
  ): RuleResult {
    const { clock } = this.#deps;
    const { name, title } = rule.definition;
    const isEarly = mayLackData && clock.nowMs() - this.#startedMs < WARM_UP_MS;
    if (found.state === 'unknown' && known !== undefined && isEarly) {
      const { hold, reason, secrets = known.secrets, changes } = found;
      return { ...known, changes, secrets, ...(hold && { hold, reason }) };
    }
    const atMs = clock.wallMs();
    const sinceMs = known?.state === found.state ? known.sinceMs : atMs;
    return { name, title, type: rule.type.name, version: rule.version, atMs, sinceMs, ...found };
  }

  /** @param sinceMs when it entered its current state; now by default */
  #report(
    { compiled: { id, file, definition }, modeOf }: LoadedRules,
    results: readonly RuleResult[],
    sinceMs = this.#deps.clock.wallMs(),
  ): ComplianceReport {
    const { summary, mode, intervalMs } = definition;
    const { pack, level, path } = file;
    const rules = results.map(({ mode: _former, ...result }): RuleResult => {
      const own = modeOf(result.name);
      return own === mode ? result : { ...result, mode: own };
    });
    const state = worstOf(rules);
    return { id, pack, level, path, summary, mode, intervalMs, state, sinceMs, rules };
  }
}

/** When a step asks the zone about its command again. */
function zoneRetryMs({ runsOncePerZone, cause, result: { hold } }: Step): number | undefined {
  if (!runsOncePerZone || cause !== undefined) return undefined;
  if (hold === 'pending') return RETRY_MS;
  return isFailure(hold) ? ZONE_RETRY_MS : undefined;
}

function outcomeOf(
  { reported: { hold, ...result }, isEnforced, changeIds, secrets, resolved }: Step,
  known: RuleResult | undefined,
): RuleOutcome {
  // A template that fails before it reaches a secret still needs it. The server would withdraw it.
  const isCutShort = resolved === undefined && result.state !== 'not-eligible';
  const needed = new Set([...((isCutShort && known?.secrets) || []), ...secrets.needed]);
  return {
    ...result,
    changes: changeIds,
    ...(isEnforced && hold && { hold }),
    ...(needed.size > 0 && { secrets: [...needed] }),
  };
}

function worstOf(rules: readonly RuleResult[]): ComplianceState {
  return rules.length === 0 ? 'pending' : worstState(rules.map(({ state }) => state));
}

/** Events between two runs. An initial compliant result is not an event. */
function eventsOf({ id, rules }: ComplianceReport, before: ComplianceReport): RuleEvent[] {
  return rules.flatMap((rule) => {
    const from = before.rules.find(({ name }) => name === rule.name)?.state ?? 'pending';
    const isFirst = from === 'pending' && ['compliant', 'not-eligible'].includes(rule.state);
    if ((rule.state === from || isFirst) && rule.changes.length === 0) return [];
    const { name, title, state: to, atMs, changes } = rule;
    const event = { rules: id, rule: name, title, atMs, from, to, text: ruleNote(rule), changes };
    return [to === 'fixed' ? { ...event, remediated: rule.differences } : event];
  });
}
