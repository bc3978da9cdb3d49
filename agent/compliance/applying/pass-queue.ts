import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { PlannedRule, RuleEvent } from '@/common/compliance/compliance';
import { ruleNote } from '@/common/compliance/compliance';
import type { OutstandingStep } from '@/common/compliance/convergence';
import { hashOfText } from '@/common/node/text-hash';
import type { LoadedRules } from '../definitions/loaded-rules';
import { secretValues } from '../definitions/rule-secrets';
import { describePlan } from '../planning/describe-plan';
import {
  type FilePlace,
  fileOrder,
  kindOf,
  type OrderedPack,
  RULE_KINDS,
  type RuleKind,
} from '../planning/file-order';
import type { PassDeps } from '../planning/pass-deps';
import { Plan, type PlanRequest } from '../planning/plan';
import {
  enforcedRules,
  hasApplied,
  isEnforcing,
  isRelated,
  type PassFile,
  sharesCommand,
  withLinked,
} from '../planning/related-files';
import { definitionMark, fileMark, type Step, stepKey } from '../planning/step';
import { Safeguards } from '../safeguards/safeguards';
import { AgentStopping } from './agent-stopping';
import type { LockoutGuard } from './lockout/lockout-guard';
import { ReloadChecks, type ServicePack } from './reload-checks';
import { adoptEarlierChanges, keepForStoppedServices } from './restore/earlier-changes';
import { restoreWithdrawn } from './restore/withdrawn-changes';
import { Pass } from './run-pass';

export interface PassQueueDeps extends PassDeps {
  readonly log: Log;
  /** Enforcement waits for this promise. */
  readonly ready: Promise<void>;
  readonly lockout: LockoutGuard;
  /** Reports the restore of a change that its rule no longer completes. */
  readonly onWithdrawn: (kind: RuleKind, event: RuleEvent) => void;
}

interface PassOptions extends Pick<PlanRequest, 'launched' | 'fixed'> {
  /** No related file joins the pass. */
  readonly isClosed?: boolean;
  /** It runs while another pass waits for a program. */
  readonly isBeside?: boolean;
}

/** Runs this host's passes one at a time, so that none inspects a partial change. */
export class PassQueue {
  readonly deps: PassQueueDeps;
  #files: readonly PassFile[] = [];
  #order: ReadonlyMap<string, FilePlace> = new Map();
  /** The keys of the loaded steps. */
  readonly #stepKeys = new Map<RuleKind, ReadonlySet<string>>();
  readonly #due = new Set<string>();
  readonly #withdrawn = new WeakSet<LoadedRules>();
  readonly #audits = new Map<string, { readonly file: PassFile; readonly run: Promise<void> }>();
  #tail: Promise<void>;
  #queued = 0;
  /** The pass that is waiting for a program, and the passes that run meanwhile. */
  #waiting: { readonly plan: Plan; meanwhile: Promise<void> } | undefined;
  #isStopped = false;

  constructor(deps: Omit<PassQueueDeps, 'isStopped' | 'isSuperseded' | 'reloadChecks'>) {
    this.deps = {
      ...deps,
      reloadChecks: new ReloadChecks(),
      isStopped: () => this.#isStopped,
      isSuperseded: ({ file, isChanged }) => this.#isSuperseded(file, isChanged),
    };
    this.#tail = deps.ready;
    if (deps.lockout.hasStoredWork) void this.exclusively(() => deps.lockout.recover());
    const adopted = adoptEarlierChanges(this.deps);
    if (adopted.length > 0) void this.exclusively(() => keepForStoppedServices(adopted, this.deps));
  }

  /** Replaces the files of one kind. */
  load(
    kind: RuleKind,
    files: readonly PassFile[],
    packs: readonly (OrderedPack & ServicePack)[],
  ): void {
    const { states, reloadChecks } = this.deps;
    const isReload = this.#stepKeys.has(kind);
    reloadChecks.load(packs);
    this.#order = fileOrder(packs);
    const keys = [...this.#order.keys()];
    const all = [...this.#files.filter((file) => file.kind !== kind), ...files];
    this.#files = all.sort((a, b) => keys.indexOf(a.key) - keys.indexOf(b.key));
    const marks = new Map(
      files.flatMap((file) =>
        file.compiled.rules.map((rule) => [stepKey(file, rule), definitionMark(file, rule)]),
      ),
    );
    this.#stepKeys.set(kind, new Set(marks.keys()));
    this.#forgetLoops();
    // A pass in progress still needs the open change of a removed rule.
    const isOpen = (key: string): boolean => this.isBusy && states.of(key).open !== undefined;
    this.#forgetRemoved(isOpen);
    for (const [key, mark] of marks)
      if (states.of(key).settled !== mark) states.update(key, { settled: undefined });
    if (this.isBusy) void this.exclusively(() => this.#restoreWithdrawn());
    else this.checkWithdrawn();
    if (this.#stepKeys.size === RULE_KINDS.length) this.deps.lockout.rulesLoaded(isReload);
  }

  /** Holds the changes of these packs until their rollback is loaded. */
  withdraw(packs: readonly string[]): void {
    for (const file of this.#files) if (packs.includes(file.pack.name)) this.#withdrawn.add(file);
  }

  /** Changes with any rule, generator or parameter of a pack. */
  packMark(pack: string): string {
    const marks = this.#files
      .filter((file) => file.pack.name === pack)
      .flatMap((file) => file.compiled.rules.map((rule) => definitionMark(file, rule)));
    return hashOfText(marks.join()).slice(0, 16);
  }

  /** Restores the open changes that no rule completes any more, after the current pass. */
  checkWithdrawn(): void {
    if (this.deps.states.unverifiedKeys().length > 0)
      void this.exclusively(() => this.#restoreWithdrawn());
  }

  /** Adds a file to the next pass. */
  schedule(file: PassFile): void {
    if (!this.#changesHost(file)) {
      if (!this.isBusy) this.checkWithdrawn();
      return void this.#audit(file);
    }
    const waiting = this.#waiting;
    if (waiting !== undefined && file.kind === 'generators')
      waiting.meanwhile = waiting.meanwhile.then(() => this.#runBeside(file, waiting.plan));
    const isQueued = this.#due.size > 0;
    this.#due.add(file.key);
    if (!isQueued) void this.exclusively(() => this.#runDue());
  }

  /** Runs all enforced files now, with the safeguards of a scheduled run. */
  recheck(): Promise<void> {
    for (const file of this.#files.filter(isEnforcing)) this.schedule(file);
    return this.#tail;
  }

  /** The host has changed outside a pass, so no earlier result counts as converged. */
  invalidate(): void {
    for (const file of this.#files.filter(isEnforcing)) file.isPending = true;
    void this.recheck();
  }

  /**
   * Runs a file at an operator's request.
   * @param fixed the only rule to run, which is then enforced
   */
  launch(file: PassFile, fixed?: string): Promise<void> {
    if (fixed === undefined && !this.#changesHost(file)) return this.#audit(file);
    return this.exclusively(async () => {
      await this.#restoreWithdrawn();
      const isClosed = fixed !== undefined || this.deps.pause.isExempt();
      const current = this.#files.filter(({ key }) => key === file.key);
      return this.#run(current, { launched: file.key, fixed, isClosed });
    });
  }

  /** Runs work that changes the host, between passes. */
  exclusively<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#tail.then(work);
    const done = (): void => void this.#queued--;
    this.#queued++;
    this.#tail = result.then(done, done);
    return result;
  }

  /** The audit of a file that is in progress. */
  auditOf({ key }: PassFile): Promise<void> | undefined {
    return this.#audits.get(key)?.run;
  }

  get isBusy(): boolean {
    return this.#queued > 0;
  }

  /** Resolves when the passes that are running or queued have finished. */
  async settled(): Promise<void> {
    const audits = [...this.#audits.values()].map(({ run }) => run);
    await Promise.all([this.isBusy && this.#tail, ...audits]);
  }

  /** Lets the current file change finish and starts no other. */
  stop(): void {
    this.#isStopped = true;
    this.deps.lockout.stop();
    this.deps.zoneRuns.stop();
  }

  /** The secrets of the packs that have rules. */
  secretValues(): string[] {
    return [...new Set(this.#files.map(({ pack }) => pack))].flatMap(secretValues);
  }

  /** What the next pass would do for these files; by default for all. */
  plan(shown: readonly PassFile[] = this.#files): Promise<readonly PlannedRule[]> {
    return describePlan(this.#request(this.#withRelated(shown)), shown, this.deps);
  }

  /** The enforced rules that are not compliant. It is empty once the host has converged. */
  outstanding(): readonly OutstandingStep[] {
    const own = this.#files.flatMap((file) =>
      enforcedRules(file).flatMap(({ definition: { name } }): OutstandingStep[] => {
        const { key, report, isPending } = file;
        const step = { pack: report.pack, rules: key, rule: name };
        const result = report.rules.find((rule) => rule.name === name);
        if (isPending || !result) return [{ ...step, code: 'pending', reason: 'being applied' }];
        const { hold: code, reason } = result;
        const text = code === 'manual' ? ruleNote(result) : reason;
        return code === undefined ? [] : [{ ...step, code, reason: text }];
      }),
    );
    const keys = new Set(own.map(({ rules, rule }) => `${rules}: ${rule}`));
    return [
      ...own,
      ...this.deps.lockout
        .outstanding()
        .filter(({ rules, rule }) => !keys.has(`${rules}: ${rule}`)),
    ];
  }

  #isSuperseded(file: LoadedRules, isChanged: boolean): boolean {
    const loaded = this.#files.find(({ key }) => key === file.key);
    if (loaded === undefined || (loaded !== file && fileMark(loaded) !== fileMark(file)))
      return true;
    // Generated files must follow the drain that the rollback waits for.
    return this.#withdrawn.has(loaded) && (isChanged || file.kind !== 'generators');
  }

  #forgetLoops(): void {
    if (this.#stepKeys.size < RULE_KINDS.length) return;
    const names = this.#files.flatMap(({ compiled: { id, rules } }) =>
      rules.map(({ definition }) => `${id}: ${definition.name}`),
    );
    this.deps.enforcer.keepLoopsOf((rule) => names.includes(rule));
  }

  #forgetRemoved(isNeeded?: (key: string) => boolean): void {
    const { states } = this.deps;
    const unverified = states.unverifiedKeys();
    states.keepOnly(
      (key) =>
        this.#stepKeys.get(kindOf(key))?.has(key) !== false ||
        unverified.includes(key) ||
        isNeeded?.(key) === true,
    );
  }

  /** Call between passes. Never rejects. */
  async #restoreWithdrawn(): Promise<void> {
    const { states, pause, auditOnly, log } = this.deps;
    if (this.#isStopped) return;
    const keys = states.unverifiedKeys().filter((key) => this.#stepKeys.has(kindOf(key)));
    try {
      if (keys.length > 0 && auditOnly !== true && pause.reason() === undefined) {
        const files = this.#files.filter((file) =>
          keys.some((key) => key.startsWith(`${file.key}: `)),
        );
        await using plan = new Plan(this.#request(files), this.deps);
        await plan.inspect();
        await restoreWithdrawn(keys, plan, this.deps.onWithdrawn);
      }
      this.#forgetRemoved();
    } catch (error) {
      if (error instanceof AgentStopping) return;
      log.error('failed to restore an open change', {
        rules: keys.join(', '),
        reason: messageOf(error),
      });
    }
  }

  #changesHost(file: PassFile): boolean {
    return isEnforcing(file) && this.deps.auditOnly !== true;
  }

  /** Concurrent calls share the run in progress, unless a reload has discarded its result. */
  #audit(file: PassFile): Promise<void> {
    const running = this.#audits.get(file.key);
    if (running?.file === file) return running.run;
    // A change of groups may have enforced a rule while the earlier audit ran.
    const start = async (): Promise<void> =>
      this.#changesHost(file) ? this.schedule(file) : this.#run([file], { isClosed: true });
    const run = (running?.run.then(start) ?? start()).finally(() => {
      if (this.#audits.get(file.key)?.file === file) this.#audits.delete(file.key);
    });
    this.#audits.set(file.key, { file, run });
    return run;
  }

  /** The files of a deployment run together, except those that wait for collectors. */
  async #runDue(): Promise<void> {
    await this.#restoreWithdrawn();
    const isDeployed = (file: PassFile): boolean =>
      file.isPending && isEnforcing(file) && file.compiled.collectors.size === 0;
    const files = this.#files.filter((file) => this.#due.has(file.key) || isDeployed(file));
    this.#due.clear();
    return this.#run(files, {});
  }

  /** A long installation must not keep a dead backend in an unrelated generated file. */
  async #runBeside(generator: PassFile, plan: Plan): Promise<void> {
    const files = withLinked([generator], this.#files, sharesCommand);
    const keys = files.map(({ key }) => key);
    const needed = keys.flatMap((key) => this.#order.get(key)?.after ?? []);
    const isInvolved = plan.steps
      .filter((step) => keys.includes(step.file.key) && (step.planned.length > 0 || step.isOpen))
      .some((step) => step.isChanged || plan.hasReached(step) || step.isOpen || step.runsProgram);
    const isSettled = this.#files.every((file) =>
      keys.includes(file.key)
        ? !file.isPending || plan.steps.some((step) => step.file === file)
        : !needed.includes(file.key) || hasApplied(file),
    );
    if (isInvolved || !isSettled || !this.#files.includes(generator)) return;
    // The steps that come after such a file must still see whether it complies.
    const awaited = plan.steps.flatMap(({ file }) => this.#order.get(file.key)?.after ?? []);
    plan.steps = plan.steps.filter(
      ({ file }) => !keys.includes(file.key) || awaited.includes(file.key),
    );
    await this.#run(files, { isClosed: true, isBeside: true });
  }

  async #duringProgram(plan: Plan, work: Promise<void>): Promise<void> {
    const waiting = { plan, meanwhile: Promise.resolve() };
    this.#waiting = waiting;
    try {
      await work;
    } finally {
      this.#waiting = undefined;
      await waiting.meanwhile;
    }
  }

  #request(files: readonly PassFile[]): PlanRequest {
    return { files, all: this.#files, order: this.#order };
  }

  #withRelated(files: readonly PassFile[]): PassFile[] {
    return withLinked(files, this.#files, (file, other) => isRelated(file, other, this.#order));
  }

  /** A reload can settle an audit that could not prove a setting, and changes no watched file. */
  #auditUnknown(): void {
    for (const file of this.#files.filter((each) => !this.#changesHost(each)))
      if (file.report.rules.some(({ state }) => state === 'unknown')) void this.#audit(file);
  }

  /** Never rejects. */
  async #run(files: readonly PassFile[], options: PassOptions): Promise<void> {
    if (this.#isStopped) return;
    try {
      const wider = await this.#tryPass(files, options);
      if (wider !== undefined) await this.#tryPass(wider, { ...options, isClosed: true });
    } catch (error) {
      const rules = files.map(({ key }) => key).join(', ');
      this.deps.log.error('rules failed', { rules, reason: messageOf(error) });
    }
  }

  /** @returns the files to plan instead, if there is work that involves others */
  async #tryPass(
    files: readonly PassFile[],
    options: PassOptions,
  ): Promise<PassFile[] | undefined> {
    if (options.fixed === undefined) for (const { looked } of files) looked.clear();
    await using plan = new Plan({ ...options, ...this.#request(files) }, this.deps);
    await plan.inspect();
    const safeguards = new Safeguards(plan);
    const hasWork = (step: Step): boolean =>
      step.isDue ||
      step.isOpen ||
      safeguards.isRecovering(step) ||
      (step.isEnforced && step.isCompliant && step.owed.length > 0);
    if (!options.isClosed && plan.steps.some(hasWork)) {
      const current = this.#files.filter(({ key }) => files.some((file) => file.key === key));
      const wider = new Set(this.#withRelated(current));
      if (wider.size !== files.length || files.some((file) => !wider.has(file))) return [...wider];
    }
    const pass = new Pass(plan, safeguards, {
      duringProgram: (work) => (options.isBeside ? work : this.#duringProgram(plan, work)),
    });
    await this.deps.lockout.guard(plan.steps, () => pass.run());
    for (const file of files) {
      const own = plan.steps.filter((step) => step.file === file);
      if (own.length > 0) file.complete(own);
    }
    if (plan.steps.some((step) => step.state === 'fixed' && step.commands.length > 0))
      this.#auditUnknown();
    return undefined;
  }
}
