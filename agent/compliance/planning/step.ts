import { isDeepStrictEqual } from 'node:util';
import { hashOfText } from '@/common/node/text-hash';
import type { Commands } from '../applying/pending-commands';
import type { Failure } from '../applying/stored-steps';
import { type CompiledRule, runsOncePerZone } from '../definitions/compiled-rules';
import { type Finding, joinFindings, manualFinding } from '../definitions/define-rule-type';
import type { LoadedRules } from '../definitions/loaded-rules';
import type { RemovedAccess } from '../definitions/removed-access';
import type { Override, ResolvedRule, Unresolved } from '../definitions/resolve-rule';
import { RuleSecrets } from '../definitions/rule-secrets';
import type { MachineView } from '../inspection/machine-view';
import type { ChangeAuthor } from '../safeguards/remediation-loops';
import { inspectWithLabels } from '../selinux/label-finding';
import { type Change, onlySetLabels } from './change';
import { commandGuards } from './command-guards';
import { ItemCommands } from './item-commands';
import type { KindState, PassDeps } from './pass-deps';
import { consumersOf } from './post-command';
import { failureText, type Hold, isFailure, outcome, type RuleOutcome } from './rule-outcome';
import { requireTransition, type StepEvent, type StepState } from './step-state';
import { UnprovedItems } from './unproved-items';

/** `launch` runs a file at an operator's request. `fix` also enforces an audit-only rule. */
export type StepRequest = 'schedule' | 'launch' | 'fix';

interface Progress {
  readonly result: RuleOutcome;
  /** What the last inspection proposed. */
  readonly planned: readonly Change[];
  /** The other step that blocks it. */
  readonly cause?: Step;
}

/** Why an inspection's result leaves nothing to apply. */
const HOLDS: Partial<Record<RuleOutcome['state'], Hold['code']>> = {
  error: 'failed',
  unknown: 'unknown',
  drifted: 'manual',
};

const OWED = 'a post-change command is pending, but the rules are now audit-only';
const SUPERSEDED: Hold = { code: 'pending', reason: 'another revision replaces this change' };

export function stepKey({ key }: LoadedRules, { definition }: CompiledRule): string {
  return `${key}: ${definition.name}`;
}

export function definitionMark({ settingsMark }: LoadedRules, { version }: CompiledRule): string {
  return `${version} ${settingsMark}`;
}

export function fileMark(file: LoadedRules): string {
  return file.compiled.rules.map((rule) => definitionMark(file, rule)).join();
}

export function ruleConsumers({ environments }: CompiledRule): readonly string[] {
  return environments.flatMap(({ postCommands }) => postCommands.flatMap(consumersOf));
}

/** One rule or generator in one pass. */
export class Step {
  readonly file: LoadedRules;
  readonly rule: CompiledRule;
  readonly key: string;
  readonly isEnforced: boolean;
  /** Why the rule is only audited although its file enforces it. */
  readonly waiver: string | undefined;
  readonly isManual: boolean;
  /** Its definition has changed, and the host has not complied since. */
  readonly isChanged: boolean;
  readonly stores: KindState;
  readonly secrets: RuleSecrets;
  /** What this pass changed for it, and the IDs of those changes and its commands. */
  readonly applied: Change[] = [];
  readonly changeIds: string[] = [];
  /** The IDs of the changes that wrote files. */
  readonly writeIds: string[] = [];
  /** See `Finding.preparation`. */
  preparation: Change | undefined;
  readonly #deps: PassDeps;
  readonly #journalName: string;
  #state: StepState = 'new';
  #resolution: ResolvedRule | Unresolved | undefined;
  #progress: Progress = { result: outcome('pending'), planned: [] };
  /** Why an item may not be applied, by its position. */
  #conflicts: ReadonlyMap<number, string> = new Map();
  readonly #commands = new ItemCommands();
  readonly #unproved = new UnprovedItems();
  #author: ChangeAuthor | undefined;
  #consumers: readonly string[] | undefined;

  constructor(file: LoadedRules, rule: CompiledRule, request: StepRequest, deps: PassDeps) {
    const { id } = file.compiled;
    this.file = file;
    this.rule = rule;
    this.secrets = new RuleSecrets(file.pack, file.compiled.file.level);
    this.key = stepKey(file, rule);
    this.stores = deps.kinds[file.kind];
    this.#deps = deps;
    this.#journalName = `${id}: ${rule.definition.name}`;
    const mode = file.modeOf(rule.definition.name);
    const isAudit = deps.auditOnly === true || (mode === 'audit' && request !== 'fix');
    this.waiver = isAudit ? undefined : this.stores.waiverOf(id, rule.definition.name);
    this.isEnforced = !isAudit && this.waiver === undefined;
    this.isManual = request !== 'schedule';
    this.isChanged =
      this.isEnforced && deps.states.of(this.key).settled !== definitionMark(file, rule);
  }

  get state(): StepState {
    return this.#state;
  }

  get result(): RuleOutcome {
    return this.#progress.result;
  }

  /** Its result for operators: a step with nothing left to do may still lack effect or proof. */
  get reported(): RuleOutcome {
    return this.isCompliant ? this.#unproved.reported(this.result) : this.result;
  }

  get planned(): readonly Change[] {
    return this.#progress.planned;
  }

  get cause(): Step | undefined {
    return this.#progress.cause;
  }

  /** Its desired state on this host, if it has one. */
  get resolved(): ResolvedRule | undefined {
    return this.#resolution && 'items' in this.#resolution ? this.#resolution : undefined;
  }

  get override(): Override | undefined {
    return this.#resolution?.override;
  }

  /** The rule applies, but one of its values is unknown. */
  get lacksValue(): boolean {
    const found = this.#resolution;
    return (found && ('result' in found ? found : found.skipped))?.lacksValue === true;
  }

  /** The access that its items end. */
  get removals(): readonly RemovedAccess[] {
    const { removes } = this.rule.type;
    return (removes && this.resolved?.items.flatMap((item) => removes(item) ?? [])) ?? [];
  }

  get pack(): string {
    return this.file.pack.name;
  }

  /** The desired state may track the cluster, so only repeating the same content counts as a loop. */
  get author(): ChangeAuthor {
    const items = this.resolved?.items ?? [];
    this.#author ??= {
      rule: this.#journalName,
      removesAccess: this.removals.length > 0,
      version: `${this.rule.version} ${hashOfText(JSON.stringify(items.length === 1 ? items[0] : items))}`,
    };
    return this.#author;
  }

  get commands(): Commands {
    return this.onlySetsLabels ? [] : this.#commands.selected;
  }

  get onlySetsLabels(): boolean {
    return onlySetLabels(this.planned) && !this.isOpen && this.owed.length === 0;
  }

  /** Its commands that still have to run. */
  get owed(): Commands {
    return this.stores.owed.of(this.#journalName);
  }

  set owed(commands: Commands) {
    this.stores.owed.set(this.#journalName, commands);
  }

  /** The last failure of its current desired state. */
  get failure(): Failure | undefined {
    const { failure } = this.#deps.states.of(this.key);
    return failure !== undefined && failure.version === this.author.version ? failure : undefined;
  }

  /** Its desired state is the one that the host last complied with, so any difference is drift. */
  get hasSameDesiredState(): boolean {
    return this.isEnforced && this.#deps.states.of(this.key).compliedWith === this.author.version;
  }

  /** It is part of a change whose commands have not succeeded yet. */
  get isOpen(): boolean {
    return this.isEnforced && this.#deps.states.of(this.key).open !== undefined;
  }

  /** The IDs of the file changes that a restore reverts. */
  get restorable(): string[] {
    const { open = [], unrestored = [] } = this.#deps.states.of(this.key);
    return [...new Set([...unrestored, ...open])];
  }

  /** A failed command must not bring back access that the rule has removed. */
  get keepsOnFailure(): boolean {
    return this.rule.definition.keepOnFailure === true || this.isRemoval;
  }

  /** All of its items end access. */
  get isRemoval(): boolean {
    const { length } = this.removals;
    return length > 0 && length === this.resolved?.items.length;
  }

  /** Files that a rule's own program has acted on cannot be restored alone. */
  get keepsFiles(): boolean {
    return this.keepsOnFailure || this.runsProgram;
  }

  get isIndependent(): boolean {
    return this.rule.definition.isIndependent === true;
  }

  get isDue(): boolean {
    return this.#state === 'due';
  }

  get isCompliant(): boolean {
    return this.#state === 'compliant' || this.#state === 'fixed';
  }

  /** An operator asked for it, so the budget and the restart limit do not apply. */
  get isRequested(): boolean {
    return this.isManual || (this.isChanged && this.failure?.isDisruptive !== true);
  }

  /** What holds it once its definition is out of date. A pass with the new one follows. */
  get superseded(): Hold | undefined {
    return this.#deps.isSuperseded(this) ? SUPERSEDED : undefined;
  }

  get runsProgram(): boolean {
    return this.planned.some((change) => change.is === 'command');
  }

  /** Later rules wait for it, whatever holds it. */
  get runsOncePerZone(): boolean {
    return runsOncePerZone(this.rule);
  }

  /** It waits for another host's run, or for Raft. */
  get awaitsZone(): boolean {
    const { hold } = this.result;
    const isWaiting = hold === 'pending' || hold === 'dependency';
    return isWaiting && this.cause === undefined && this.runsOncePerZone;
  }

  get reservedPaths(): string[] {
    return this.resolved?.items.flatMap((item) => this.rule.type.reserves?.(item) ?? []) ?? [];
  }

  get startsService(): boolean {
    const isStart = (item: unknown): boolean => Object(item).running === true;
    return this.rule.type.name === 'service' && this.resolved?.items.every(isStart) === true;
  }

  /** Whether the same command or service reads the changes of both. */
  sharesCommand(other: Step): boolean {
    if (this.isIndependent || other.isIndependent) return false;
    this.#consumers ??= this.#findConsumers();
    other.#consumers ??= other.#findConsumers();
    const isShared = this.#consumers.some((each) => other.#consumers?.includes(each));
    return other !== this && other.isEnforced && isShared;
  }

  /** As written, and with the values of references. */
  #findConsumers(): readonly string[] {
    const filled = (this.resolved?.postCommands ?? []).flatMap(consumersOf);
    return [...new Set([...ruleConsumers(this.rule), ...filled])];
  }

  hasCommand(words: readonly string[]): boolean {
    return this.commands.some((own) => isDeepStrictEqual(own, words));
  }

  setResolution(found: ResolvedRule | Unresolved): void {
    this.#author = undefined;
    this.#resolution = found;
    this.#conflicts = new Map();
    this.#unproved.clear();
    this.#consumers = undefined;
    const { attempted = [] } = this.#deps.states.of(this.key);
    this.#commands.load(this.resolved, [...attempted, ...this.owed]);
    if ('result' in found) this.#enter('inspect', this.#inspected(found.result, []));
  }

  /** @returns whether they differ from those of its last inspection */
  setConflicts(conflicts: ReadonlyMap<number, string>): boolean {
    const isSame = isDeepStrictEqual(conflicts, this.#conflicts);
    this.#conflicts = conflicts;
    return !isSame;
  }

  /** @param onlyTo the step keeps its state unless the inspection leads to this one */
  async inspect(machine: MachineView, onlyTo?: StepState): Promise<void> {
    if (this.resolved === undefined) return;
    const progress = await this.#inspectItems(this.resolved, machine);
    if (onlyTo === undefined || stateOf(progress.result) === onlyTo)
      this.#enter('inspect', progress);
  }

  /** Inspects the items that lacked effect or proof again, after later changes of the host. */
  async review(machine: MachineView): Promise<void> {
    for (const item of this.#unproved.positions) {
      try {
        this.#unproved.review(item, await this.#inspectItem(item, machine));
      } catch (error) {
        return this.hold({ code: 'failed', reason: failureText(error) });
      }
    }
  }

  async #inspectItems({ items, skipped }: ResolvedRule, machine: MachineView): Promise<Progress> {
    const findings: Finding[] = [];
    let problem = skipped?.result;
    for (const at of items.keys()) {
      try {
        findings.push(await this.finding(at, machine));
      } catch (error) {
        problem ??= outcome('error', failureText(error));
      }
    }
    this.preparation = findings.find(({ preparation }) => preparation)?.preparation;
    const held = findings.filter(({ hold }) => hold !== undefined);
    const hold = held[0]?.hold;
    problem ??= hold && { ...outcome(hold.state, hold.reason), hold: hold.code };
    const { differences, changes, remark } = joinFindings(findings.filter(({ hold }) => !hold));
    // One broken item must not keep the others from changing, such as from revoking a key.
    const mayContinue =
      this.isEnforced && changes.length > 0 && this.#commands.selected.length === 0;
    if (problem !== undefined && !mayContinue)
      return this.#inspected({ ...problem, differences }, joinFindings(held).changes);
    const note = !this.isEnforced && this.owed.length > 0 ? OWED : this.override?.reason;
    if (differences.length === 0) return this.#inspected(outcome('compliant', note), []);
    const reason = this.waiver ?? problem?.reason ?? remark;
    return this.#inspected({ ...outcome('drifted', reason), differences }, changes);
  }

  /**
   * One item's finding. The first includes the rule's pending follow-up commands.
   * @throws {AppError} if inspection fails
   */
  async finding(item: number, machine: MachineView): Promise<Finding> {
    const { followUps } = this.stores;
    const found = this.#unproved.record(item, await this.#inspectItem(item, machine));
    if (found.hold !== undefined) return found;
    // Items with a command are one change.
    const [first] = this.resolved?.postCommands.length ? this.#conflicts.values() : [];
    const conflict = this.#conflicts.get(item) ?? first;
    if (conflict !== undefined) return manualFinding(found.differences, conflict);
    if (found.changes.length > 0 && !onlySetLabels(found.changes))
      this.#commands.markAffected(item);
    const isPending = item === 0 && followUps.has(this.#journalName);
    return isPending ? followUps.addedTo(found, this.author) : found;
  }

  #inspectItem(item: number, machine: MachineView): Promise<Finding> {
    const guards = commandGuards(this, item, this.#deps);
    const wanted = this.resolved?.items[item];
    return inspectWithLabels(
      machine,
      (view) =>
        this.#deps.restriction?.inspect(this, wanted, view, guards) ??
        this.rule.type.inspect(wanted, view, guards),
    );
  }

  hold({ code, reason, state: own }: Hold, state = own): void {
    const waiting = code === 'pending' ? 'unknown' : 'drifted';
    const usual = isFailure(code) ? 'error' : waiting;
    this.#update('hold', { state: state ?? usual, reason, hold: code });
  }

  /** Holds it because of another step. Without a known status, it has no differences either. */
  block(cause: Step, hold: Hold, state: 'drifted' | 'unknown'): void {
    this.hold(hold, state);
    const differences = state === 'unknown' ? [] : this.result.differences;
    this.#progress = { ...this.#progress, cause, result: { ...this.result, differences } };
  }

  /** The agent is stopping before the step has completed. */
  interrupt(): void {
    this.#update('hold', { ...outcome('unknown', 'the agent is stopping'), hold: 'pending' });
  }

  /** Every item complies after its changes, if it still needed any. */
  markApplied(): void {
    const reason = this.override?.reason ?? '';
    if (this.applied.length > 0) this.#update('apply', { state: 'fixed', reason });
    else this.#update('apply', { state: 'compliant', reason, differences: [] });
  }

  /** One of its commands has succeeded. */
  markActivated(): void {
    this.#update('activate', { state: 'fixed' });
  }

  /** Makes a failed step due again. */
  retry(): void {
    this.#update('retry', { state: 'drifted', reason: '', hold: undefined });
  }

  #inspected(result: RuleOutcome, planned: readonly Change[]): Progress {
    const isManual = planned.length === 0 || !this.isEnforced;
    const usual = result.state === 'drifted' && !isManual ? undefined : HOLDS[result.state];
    const hold = result.hold ?? usual;
    return { result: hold === undefined ? result : { ...result, hold }, planned };
  }

  #update(event: StepEvent, fields: Partial<RuleOutcome>): void {
    this.#enter(event, { ...this.#progress, result: { ...this.result, ...fields } });
  }

  #enter(event: StepEvent, progress: Progress): void {
    const state = stateOf(progress.result);
    requireTransition(this.#state, event, state);
    this.#state = state;
    this.#progress = progress;
  }
}

function stateOf({ state, hold }: RuleOutcome): StepState {
  if (hold !== undefined) return 'held';
  if (state === 'compliant' || state === 'fixed') return state;
  return state === 'drifted' ? 'due' : 'inapplicable';
}
