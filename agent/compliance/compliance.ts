import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import { definitionFingerprints } from '@/agent/packs/definition-fingerprint';
import { findDefinition } from '@/agent/packs/find-definition';
import type { Pack, PackFile } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { type CollectorTiming, RunSchedule } from '@/agent/platform/run-schedule';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import {
  type ComplianceReport,
  type ComplianceState,
  type PlannedRule,
  type RuleEvent,
  type RuleResult,
  ruleNote,
  WAITS_FOR_TURN,
  worstState,
} from '@/common/compliance/compliance';
import { outcome, type RuleOutcome } from './apply-rule';
import type { CompiledRules } from './compiled-rules';
import type { DormantRules } from './dormant-rules';
import { FileWatch } from './file-watch';
import type { LoadedRules } from './loaded-rules';
import { planRules } from './plan-rules';
import type { RuleStateStore } from './rule-state-store';
import { RunRules, type RunRulesDeps } from './run-rules';

export interface ComplianceDeps extends Omit<RunRulesDeps, 'evaluator'> {
  readonly random: Random;
  readonly log: Log;
  readonly evaluator: Pick<Evaluator, 'surroundings'>;
  readonly source: RuleSource;
  readonly memory: RuleStateStore;
  readonly dormant?: Pick<DormantRules, 'load' | 'activate'>;
  /** Enforcing rule files wait for this promise. */
  readonly ready?: Promise<void> | undefined;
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
export type CompliancePack = Pick<Pack, 'name' | 'parameters' | 'templates'> & {
  readonly files: Pick<Pack['files'], 'compliance' | 'generators'>;
};

/** Selects and compiles the pack files that contain rules. */
export interface RuleSource {
  readonly kind: keyof CompliancePack['files'];
  /** @throws {AppError} INVALID with the file, line and cause */
  compile(file: PackFile, pack: CompliancePack): CompiledRules;
}

interface Entry extends LoadedRules {
  isLaunched: boolean;
  report: ComplianceReport;
}

/** Rules that wait for collector data keep their previous state for this long. */
const WARM_UP_MS = 60_000;

/** New drift is inspected again before it alerts, because a package upgrade may be in progress. */
const RECHECK_MS = 15_000;

/** Runs this host's rule files, each at its interval. */
export class Compliance {
  readonly #deps: ComplianceDeps;
  readonly #entries = new Map<string, Entry>();
  readonly #running = new Map<string, Promise<void>>();
  readonly #rules: RunRules;
  readonly #schedule: RunSchedule;
  readonly #watch: FileWatch;
  readonly #startedMs: number;
  /** Enforcing files run sequentially, so that none inspects a partial change. */
  #enforcing: Promise<void>;
  #stopped = false;

  constructor(deps: ComplianceDeps) {
    const { clock, random } = deps;
    this.#deps = deps;
    this.#enforcing = deps.ready ?? Promise.resolve();
    this.#rules = new RunRules(deps);
    this.#startedMs = clock.nowMs();
    this.#schedule = new RunSchedule({ clock, random, run: (id) => void this.#run(id) });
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
    const markOf = definitionFingerprints(packs);
    this.#schedule.replace(
      [...this.#entries.values()].map(({ compiled: { id, collectors, definition, file } }) => {
        return { id, collectors, intervalMs: definition.intervalMs, mark: markOf(file) };
      }),
    );
  }

  /** Lets runs in progress finish and starts no others. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#schedule.stop();
    this.#watch.stop();
    await this.settled();
    this.#deps.memory.stop();
  }

  /** Resolves when the runs currently in progress have finished. */
  async settled(): Promise<void> {
    await Promise.all(this.#running.values());
  }

  /** Call when a collector's data is updated or removed. */
  collectorRan(name: string, timing?: CollectorTiming): void {
    this.#schedule.collectorRan(name, timing);
  }

  /** Reruns files with pending remediation after the restrictions change. */
  retry(): void {
    for (const { id, mode, state } of this.reports()) {
      const isLeft = state === 'drifted' || state === 'error' || this.#running.has(id);
      if (mode === 'enforce' && isLeft) this.#runAgain(id);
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

  /** Oldest first. */
  history(): readonly RuleEvent[] {
    return this.#deps.memory.history;
  }

  /**
   * Runs a rule file now. This also activates an original-format file that applies to no host,
   * except in bulk runs such as `compliance check`.
   * @param name `linux.passwd`, or `passwd` if unique
   * @throws {AppError} NOT_FOUND
   */
  async run(name: string): Promise<ComplianceReport> {
    const entry = this.#find(name);
    this.#deps.turn.take();
    this.#deps.dormant?.activate(entry.compiled.id);
    entry.isLaunched = entry.compiled.file.root !== undefined && this.#deps.auditOnly !== true;
    await this.#run(entry.compiled.id);
    return entry.report;
  }

  /**
   * Runs a rule file now, with the same permissions as a scheduled run.
   * @throws {AppError} NOT_FOUND; CONFLICT for an audit-only file
   */
  async enforce(name: string): Promise<ComplianceReport> {
    const { id, definition } = this.#find(name).compiled;
    if (definition.mode === 'audit') {
      throw new AppError('CONFLICT', `${id} is audit-only (mode: audit)`);
    }
    this.#deps.turn.take();
    this.#deps.dormant?.activate(id);
    await this.#run(id);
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
    while (this.#running.has(id)) await this.#running.get(id);
    const { rules, definition } = this.#find(id).compiled;
    if (!rules.some((each) => each.definition.name === rule))
      throw new AppError('NOT_FOUND', `Rule ${rule} not found in ${id}.`);
    if (definition.mode === 'audit' && !includesAudit) {
      throw new AppError(
        'CONFLICT',
        `${id} is audit-only, and changes are frozen or need approval. Deploy it with "mode: enforce", or run the command on the host.`,
      );
    }
    this.#deps.turn.take();
    await this.#run(id, rule);
    this.#schedule.runWithin(id, RECHECK_MS);
    return { rules: this.#find(id).report.rules.filter((each) => each.name === rule) };
  }

  /**
   * The planned changes of one rule file, or of all.
   * @throws {AppError} NOT_FOUND
   */
  async plan(name?: string): Promise<readonly PlannedRule[]> {
    const entries = name === undefined ? [...this.#entries.values()] : [this.#find(name)];
    const plans: (readonly PlannedRule[])[] = [];
    for (const entry of entries) plans.push(await planRules(entry, this.#deps));
    return plans.flat();
  }

  /** A run in progress may have read the host before the change. */
  #runAgain(id: string): void {
    const again = (): void => this.#schedule.runWithin(id, 0);
    const running = this.#running.get(id);
    if (running === undefined) again();
    else void running.then(again);
  }

  #find(name: string): Entry {
    return findDefinition(this.#entries, 'rule set', name);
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
      const report = this.#report(compiled, kept?.rules.filter(isThere) ?? [], kept?.sinceMs);
      const isLaunched = known?.isLaunched ?? false;
      const parameters = parameterScope(pack);
      const looked = known?.looked ?? new Set<string>();
      this.#entries.set(compiled.id, { compiled, parameters, isLaunched, report, looked });
    } catch (error) {
      if (!AppError.is(error)) throw error;
      this.#deps.log.error('failed to load rules', { reason: error.message });
    }
  }

  /**
   * Concurrent calls for a file share the run in progress.
   * @param fixed the only rule to run, which is then enforced
   */
  #run(id: string, fixed?: string): Promise<void> {
    const inFlight = this.#running.get(id);
    if (inFlight !== undefined) return inFlight;
    const entry = this.#entries.get(id);
    if (entry === undefined || this.#stopped) return Promise.resolve();
    const runOnce = () => this.#runOnce(entry, fixed);
    const isAudit = fixed === undefined && entry.compiled.definition.mode === 'audit';
    const begun = isAudit ? runOnce() : this.#enforcing.then(runOnce);
    if (!isAudit) this.#enforcing = begun;
    const run = begun.finally(() => this.#running.delete(id));
    this.#running.set(id, run);
    return run;
  }

  async #outcomes(entry: Entry, fixed?: string): Promise<readonly RuleOutcome[]> {
    const isStopped = (): boolean => this.#stopped;
    if (fixed === undefined) {
      entry.looked.clear();
      return this.#rules.run(entry, isStopped);
    }
    const { compiled, report } = entry;
    const rules = compiled.rules.filter(({ definition }) => definition.name === fixed);
    const definition = { ...compiled.definition, mode: 'enforce' } as const;
    const [result] = await this.#rules.run(
      { ...entry, compiled: { ...compiled, rules, definition } },
      isStopped,
    );
    return compiled.rules.map(({ definition: { name } }) => {
      if (name === fixed && result !== undefined) return result;
      return {
        ...(report.rules.find((each) => each.name === name) ?? outcome('pending')),
        changes: [],
      };
    });
  }

  /** Never rejects. */
  async #runOnce(entry: Entry, fixed?: string): Promise<void> {
    const { compiled } = entry;
    const { log, onRun, memory, turn, auditOnly = false } = this.#deps;
    try {
      const found = await this.#outcomes(entry, fixed);
      // A reload replaced the entry. An unchanged file would otherwise wait for its whole interval.
      if (this.#entries.get(compiled.id) !== entry) return this.#schedule.runWithin(compiled.id, 0);
      if (!this.#stopped && !auditOnly) this.#watch.follow(compiled.id, new Set(entry.looked));
      const before = entry.report;
      const known = new Map(before.rules.map((rule) => [rule.name, rule]));
      const results = found.map((each, at) => this.#result(compiled, at, each, known));
      const sinceMs = worstOf(results) === before.state ? before.sinceMs : undefined;
      entry.report = this.#report(compiled, results, sinceMs);
      const events = eventsOf(entry.report, before);
      memory.remember(entry.report, events);
      onRun(entry.report, events, before.state);
      const isNewDrift = events.some(({ from, to }) => from === 'compliant' && to === 'drifted');
      if (isNewDrift && entry.report.mode === 'audit')
        this.#schedule.runWithin(compiled.id, RECHECK_MS);
      const isWaiting = results.some(({ reason }) => reason === WAITS_FOR_TURN);
      if (isWaiting) this.#schedule.runWithin(compiled.id, turn.waitMs());
    } catch (error) {
      log.error('rules failed', { rules: compiled.id, reason: messageOf(error) });
    }
  }

  #result(
    { rules }: CompiledRules,
    at: number,
    found: RuleOutcome,
    before: ReadonlyMap<string, RuleResult>,
  ): RuleResult {
    const { clock } = this.#deps;
    const rule = rules[at];
    const name = rule?.definition.name ?? '';
    const known = before.get(name);
    const isEarly = clock.nowMs() - this.#startedMs < WARM_UP_MS;
    if (found.state === 'unknown' && known !== undefined && isEarly) {
      return { ...known, changes: [] };
    }
    const atMs = clock.wallMs();
    const sinceMs = known?.state === found.state ? known.sinceMs : atMs;
    const { type, version = '' } = rule ?? {};
    return {
      name,
      title: rule?.definition.title,
      type: type?.name ?? '',
      version,
      atMs,
      sinceMs,
      ...found,
    };
  }

  /** @param sinceMs when it entered its current state; now by default */
  #report(
    { id, file, definition }: CompiledRules,
    rules: readonly RuleResult[],
    sinceMs = this.#deps.clock.wallMs(),
  ): ComplianceReport {
    const { summary, mode, intervalMs } = definition;
    const { pack, level, path } = file;
    const state = worstOf(rules);
    return { id, pack, level, path, summary, mode, intervalMs, state, sinceMs, rules };
  }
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
    return [{ rules: id, rule: name, title, atMs, from, to, text: ruleNote(rule), changes }];
  });
}
