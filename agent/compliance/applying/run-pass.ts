import { objectOf } from '../planning/change';
import { applyDependencies, findObstacle } from '../planning/dependencies';
import type { Plan } from '../planning/plan';
import { failureText } from '../planning/rule-outcome';
import { definitionMark, type Step } from '../planning/step';
import type { Safeguards } from '../safeguards/safeguards';
import { Activation } from './activation';
import { AgentStopping } from './agent-stopping';
import { applyStep } from './apply-step';
import { recordFailure } from './failures';
import { inspectWatched } from './service-watch';

const PREPARATION_INTERVAL_MS = 3_600_000;

export interface PassControl {
  /** Wraps a step that runs programs, which can last for minutes. */
  readonly duringProgram: (work: Promise<void>) => Promise<void>;
}

/** Applies an inspected plan in order, then runs each distinct command once. */
export class Pass {
  readonly #plan: Plan;
  readonly #safeguards: Safeguards;
  readonly #control: PassControl;
  readonly #activation: Activation;

  constructor(plan: Plan, safeguards: Safeguards, control: PassControl) {
    this.#plan = plan;
    this.#safeguards = safeguards;
    this.#control = control;
    this.#activation = new Activation(plan, (step) => this.#revisit(step));
  }

  async run(): Promise<void> {
    const plan = this.#plan;
    try {
      await this.#applyAll();
    } catch (error) {
      if (!(error instanceof AgentStopping)) throw error;
      for (const step of plan.steps)
        if (!plan.hasReached(step) || step.isDue || step.isOpen) step.interrupt();
    } finally {
      await this.#endReservations();
    }
    for (const step of plan.steps.filter((each) => each.isEnforced)) {
      this.#settle(step);
      await inspectWatched(step, plan.deps);
    }
    plan.deps.states.save();
  }

  async #applyAll(): Promise<void> {
    const plan = this.#plan;
    await this.#activation.recover(
      plan.steps.filter((step) => this.#safeguards.isRecovering(step)),
    );
    // A host that has to wait must know it before it begins a change that it cannot complete.
    for (const step of plan.steps.filter((each) => each.runsOncePerZone))
      if (findObstacle(step, plan) === undefined) await this.#reserve(step);
    for (const step of plan.steps) if (plan.steps.includes(step)) await this.#visit(step);
    if (!this.#plan.deps.isStopped()) {
      await this.#retryServices();
      await this.#activation.finish();
      await this.#retryRemovals();
      await this.#review();
    }
  }

  /**
   * A later rule or a command may have completed what a step could not, such as by stopping a
   * service's socket or reloading sshd.
   */
  async #review(): Promise<void> {
    for (const step of this.#plan.steps.filter((each) => this.#plan.isStale(each))) {
      const isLeft = step.result.hold === 'manual' && !step.isOpen && step.owed.length === 0;
      if (isLeft) await this.#plan.confirm(step);
      else if (step.isCompliant) await step.review(this.#plan.viewOf(step));
    }
  }

  async #visit(step: Step): Promise<void> {
    if (this.#plan.deps.isStopped()) return step.interrupt();
    await this.#activation.runIndependent(step);
    await this.#refresh(step);
    if (step.isEnforced) await this.#prepare(step);
    if (step.isDue && step.commands.length > 0) await this.#refreshLater();
    this.#plan.reach(step);
    this.#markSecretFiles(step);
    applyDependencies(step, this.#plan);
    const superseded = step.isDue ? step.superseded : undefined;
    if (superseded !== undefined) step.hold(superseded);
    const overBudget = step.isDue ? this.#safeguards.overBudget(step, true) : undefined;
    if (overBudget !== undefined) step.hold(overBudget);
    await this.#reserve(step);
    const draining = step.isDue ? await this.#safeguards.awaitingDrain(step) : undefined;
    if (draining !== undefined) step.hold(draining);
    if (step.isDue) await this.#apply(step);
    else if (this.#isAbandoned(step)) await this.#activation.abandon(step);
  }

  async #reserve(step: Step): Promise<void> {
    const hold = step.isDue ? await this.#plan.deps.zoneRuns.reserve(step) : undefined;
    if (hold !== undefined) step.hold(hold);
  }

  async #endReservations(): Promise<void> {
    const { steps, deps } = this.#plan;
    const isDraining = deps.drain?.isActive === true;
    for (const step of steps.filter((each) => each.isEnforced && each.runsOncePerZone))
      await deps.zoneRuns.endPass(step, isDraining && step.result.hold === 'slot');
  }

  /** The next inspection shows whether it has succeeded. */
  async #prepareInspection(step: Step): Promise<void> {
    const { enforcer, states, clock } = this.#plan.deps;
    const { preparation, author, rule, key } = step;
    const isRecent =
      Math.abs(clock.wallMs() - (states.of(key).preparedMs ?? 0)) < PREPARATION_INTERVAL_MS;
    if (preparation === undefined || (isRecent && !step.isManual) || step.superseded) return;
    if (enforcer.refusal(preparation, author, rule.type.name) !== undefined) return;
    states.update(key, { preparedMs: clock.wallMs() });
    await this.#plan.invalidate();
    const work = enforcer.make(preparation, author, { ruleType: rule.type.name });
    await this.#control.duringProgram(
      work.then(
        () => undefined,
        (error: unknown) => void failureText(error),
      ),
    );
    await this.#refresh(step);
  }

  async #prepare(step: Step): Promise<void> {
    await this.#prepareInspection(step);
    // A unit or a package may be unknown until an earlier rule's command has run.
    if (step.runsProgram || step.result.hold === 'manual') {
      await this.#activation.prepare(step);
      await this.#refresh(step);
    }
    // An inspection may need what such a command creates, such as a file's owner.
    const hasFailed = step.result.state === 'error' && step.failure === undefined;
    if (hasFailed && (await this.#activation.prepare(step, true))) await this.#refresh(step);
  }

  /** A step that an earlier rule's command has not affected keeps its result. */
  async #revisit(step: Step): Promise<void> {
    const { states } = this.#plan.deps;
    if (this.#plan.deps.isStopped() || (!step.isCompliant && step.result.hold !== 'manual')) return;
    await this.#plan.recheck(step);
    if (!step.isDue) return;
    // The command has replaced these files, so a restore returns to its output.
    const paths = step.planned.filter(({ is }) => is === 'file').map(objectOf);
    for (const id of step.restorable) {
      if (step.changeIds.includes(id) && paths.includes(states.pathOf(id) ?? ''))
        states.release(id);
    }
    this.#safeguards.apply(step);
    await this.#visit(step);
  }

  #markSecretFiles({ secrets, resolved, rule }: Step): void {
    if (secrets.needed.size === 0 || ['command', 'get-url'].includes(rule.type.name)) return;
    for (const item of resolved?.items ?? []) this.#plan.deps.states.markSecret(Object(item).file);
  }

  async #refresh(step: Step): Promise<void> {
    // A step that failed in this pass, or is backing off, keeps its result.
    const hasFailed = step.state === 'held' && step.result.reason === step.failure?.reason;
    if (!this.#plan.isStale(step) || hasFailed) return;
    await this.#plan.refresh(step);
    this.#safeguards.apply(step);
  }

  /** Before a shared change begins, its other parts must be known as they are now. */
  async #refreshLater(): Promise<void> {
    for (const step of this.#plan.steps) {
      const isRelevant = step.state === 'held' || (step.commands.length > 0 && !step.isOpen);
      if (!this.#plan.hasReached(step) && isRelevant) await this.#refresh(step);
    }
  }

  async #apply(step: Step): Promise<void> {
    await this.#attempt(step);
    if (mayLackInput(step) && !(await this.#attemptPrepared(step))) return;
    if (this.#isAbandoned(step)) await this.#activation.abandon(step);
    else if (step.result.hold === 'failed') recordFailure([step], {}, this.#plan.deps);
  }

  async #attempt(step: Step): Promise<void> {
    this.#activation.open(step);
    const work = applyStep(step, this.#plan);
    await (step.runsProgram ? this.#control.duringProgram(work) : work);
  }

  /**
   * Tries a failed step again after the pending commands of earlier rules, if there are any.
   * @returns false if one of them failed, and the step was restored with it
   */
  async #attemptPrepared(step: Step): Promise<boolean> {
    const { reason } = step.result;
    step.retry();
    const isPrepared = await this.#activation.prepare(step, true);
    if (!step.isDue) return false;
    if (isPrepared) applyDependencies(step, this.#plan);
    else step.hold({ code: 'failed', reason });
    if (step.isDue) await this.#attempt(step);
    return true;
  }

  /** A pause also forbids restoring, so the change stays open until it ends. */
  #isAbandoned({ isOpen, state }: Step): boolean {
    return isOpen && state === 'held' && this.#plan.deps.pause.reason() === undefined;
  }

  /** A service that did not start gets another attempt with the files that were written since. */
  async #retryServices(): Promise<void> {
    const { steps } = this.#plan;
    for (const step of steps.filter((each) => each.isEnforced && each.startsService)) {
      const isCorrected = steps.some(
        (other) => other.pack === step.pack && other.state === 'fixed' && !other.runsProgram,
      );
      if (step.result.state !== 'error' || !isCorrected) continue;
      await this.#plan.refresh(step);
      if (step.isDue) await this.#apply(step);
    }
  }

  /** Old releases are removed only once no restore can need them. */
  async #retryRemovals(): Promise<void> {
    const waiting = this.#plan.steps.filter(
      ({ isEnforced, rule, result }) =>
        isEnforced && rule.type.name === 'directory' && result.hold === 'manual',
    );
    for (const step of waiting) await this.#revisit(step);
    if (waiting.some(({ applied }) => applied.length > 0)) await this.#activation.finish();
  }

  /** Records that a step complies, and clears its failure, once it has no commands left to run. */
  #settle(step: Step): void {
    const { enforcer, states, clock } = this.#plan.deps;
    if (!step.isCompliant || step.owed.length > 0) return;
    enforcer.ran(step.author, step.applied);
    const settled = definitionMark(step.file, step.rule);
    if (step.hasSameDesiredState && step.applied.length > 0)
      states.update(step.key, { repairedMs: clock.wallMs() });
    const compliedWith = step.author.version;
    states.update(step.key, { settled, compliedWith, failure: undefined, unrestored: undefined });
  }
}

/**
 * Whether it may have failed for lack of what an earlier rule's command creates, such as a directory.
 * A service may need later files instead, and no command may read a change that a validator rejected.
 */
function mayLackInput({ result, planned, startsService }: Step): boolean {
  const hasValidator = planned.some((change) => 'check' in change && change.check !== undefined);
  return result.hold === 'failed' && !startsService && !hasValidator;
}
