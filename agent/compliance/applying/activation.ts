import { objectOf, writesFile } from '../planning/change';
import { nextCommand, type SharedCommand } from '../planning/command-order';
import { causeText, dependsOn, independenceHint, partnersOf } from '../planning/dependencies';
import type { Plan } from '../planning/plan';
import {
  controlsService,
  declaredCommand,
  isPreparation,
  reloadedServices,
} from '../planning/post-command';
import type { Hold } from '../planning/rule-outcome';
import type { Step } from '../planning/step';
import { recordFailure } from './failures';
import type { Commands } from './pending-commands';
import { pathList, unrestoredText } from './restore/previous-state';
import { restoreFiles } from './restore/restore-files';
import { runVerified } from './run-verified';
import { watchServices } from './service-watch';
import { hasFailed, ServiceCrash } from './verify-services';

const RESTORED = '; the previous files were restored';
const KEEP_HINT = '; to keep the new files, set keep_on_failure: true';

/** Whether a step runs a program that may use the service that this command reloads or restarts. */
function mayNeed(step: Step, words: readonly string[]): boolean {
  const hasOwn = step.commands.some((own) => !controlsService(own) && !isPreparation(own));
  const runsProgram = hasOwn || (step.runsProgram && !step.startsService);
  return runsProgram && (step.isDue || step.isOpen) && !step.hasCommand(words);
}

/** Runs the commands of a pass, and restores the files of a change that cannot be completed. */
export class Activation {
  readonly #plan: Plan;
  readonly #revisit: (step: Step) => Promise<void>;
  /** The commands that may have read each step's new files. They run again after a restore. */
  readonly #attempted = new Map<Step, Commands>();
  /** The steps whose files made a running service exit. */
  readonly #crashed = new Set<Step>();
  /** The services that exited. */
  readonly #exited = new Set<string>();

  /** @param revisit applies a step again if it has drifted */
  constructor(plan: Plan, revisit: (step: Step) => Promise<void>) {
    this.#plan = plan;
    this.#revisit = revisit;
    for (const step of plan.steps.filter((each) => each.isEnforced && each.owed.length > 0)) {
      const current = step.commands.map((words) => JSON.stringify(words));
      const isEdited = step.owed.some((words) => !current.includes(JSON.stringify(words)));
      if (isEdited && step.resolved !== undefined) step.owed = step.commands;
      this.#attempted.set(step, step.isOpen && step.resolved ? step.commands : step.owed);
    }
  }

  /** Stores what belongs to a step's change before it is made, for an agent that exits meanwhile. */
  open(step: Step): void {
    const { steps, deps } = this.#plan;
    const isDependent = steps.some((other) => other.isOpen && this.#isRestoredWith(step, other));
    if (step.commands.length === 0 && (!isDependent || step.runsProgram)) return;
    for (const { key } of [step, ...partnersOf(step, this.#plan)])
      deps.states.update(key, { open: deps.states.of(key).open ?? [] });
    deps.states.update(step.key, { attempted: deps.states.of(step.key).attempted ?? [] });
    deps.states.save();
    step.owed = step.commands;
  }

  /**
   * Runs the commands that a step may need, unless they wait for further changes.
   * @param hasFailed the step failed without them, so each waits only for the steps that list it
   * @returns whether any command was attempted
   */
  prepare(step: Step, hasFailed = false): Promise<boolean> {
    const { steps } = this.#plan;
    return this.#runAll((owner) => {
      const [words = []] = owner.owed;
      if (!this.#plan.hasReached(owner) || controlsService(words)) return false;
      const isPartner = (other: Step): boolean =>
        owner.sharesCommand(other) && (!hasFailed || other.hasCommand(words));
      const group = [owner, ...steps.filter(isPartner)];
      const isNeeded = group.some((each) => dependsOn(step, each, this.#plan));
      const isComplete = group.every((each) => this.#plan.hasReached(each) && !each.isDue);
      return isNeeded && (isComplete || isPreparation(words));
    });
  }

  /** Runs the commands of the independent rules before a step. A reload waits, unless it is needed. */
  async runIndependent(step: Step): Promise<void> {
    await this.#runAll((owner) => {
      const [words = []] = owner.owed;
      const isReady = !controlsService(words) || mayNeed(step, words);
      return owner.isIndependent && isReady && dependsOn(step, owner, this.#plan);
    });
  }

  /** Runs each remaining command once. */
  async finish(): Promise<void> {
    const { steps, deps } = this.#plan;
    await this.#runAll(() => true);
    for (const step of steps.filter((each) => each.isOpen)) {
      const isWaiting = this.#changeOf([step]).some(
        (one) => one.owed.length > 0 && (one.resolved || deps.states.of(one.key).attempted),
      );
      if (!isWaiting) deps.states.close(step.key);
    }
  }

  /** Restores the change of an open step that failed or is held, before any command reads it. */
  async abandon(cause: Step): Promise<void> {
    const change = this.#changeOf([cause]);
    const note = await this.#restore(change);
    for (const step of change) {
      const { hold: code = 'failed', reason } = cause.result;
      const text = `not applied, because ${causeText(step, cause.cause ?? cause)}`;
      if (step === cause) step.hold({ code, reason: reason + note }, step.result.state);
      else step.hold({ code, reason: text + note + independenceHint(step, cause, this.#plan) });
    }
    const needsRecovery = note !== '' && !(await this.#repeat(change));
    if (needsRecovery || cause.superseded === undefined)
      recordFailure(change, { isRestored: note !== '', needsRecovery }, this.#plan.deps);
  }

  /** Repeats the commands of restored steps that failed with the previous files too. */
  async recover(steps: readonly Step[]): Promise<void> {
    const left = new Set(steps);
    for (const { key } of left) {
      const change = [...left].filter(
        (step) =>
          step.failure?.needsRecovery && (step.key === key || step.failure.partners.includes(key)),
      );
      // The first failure may have had another cause, such as systemd's start limit.
      const isRepeated = change.some(({ failure }) => (failure?.count ?? 0) > 1);
      const hasCrashed = change.some(({ failure }) => failure?.isDisruptive);
      const hasRecovered = await this.#repeat(change);
      const isDisruptive = hasCrashed || (hasRecovered && isRepeated && this.#interrupts(change));
      const needsRecovery = hasCrashed && !hasRecovered;
      recordFailure(change, { isRestored: true, needsRecovery, isDisruptive }, this.#plan.deps);
      for (const step of change) left.delete(step);
    }
  }

  /** @returns whether any command was attempted */
  async #runAll(isReady: (step: Step) => boolean): Promise<boolean> {
    for (let count = 0; ; count++) {
      const owing = this.#plan.steps.filter(
        (step) => step.isEnforced && step.isCompliant && step.owed.length > 0 && isReady(step),
      );
      const next = nextCommand(new Map(owing.map((step) => [step, step.owed])));
      if (next === undefined) return count > 0;
      if (await this.#abandonSuperseded(next.owners)) continue;
      await this.#activate(next);
      await this.#revisitAfter(next);
    }
  }

  /** No service may load the files of a revision that was replaced during the pass. */
  async #abandonSuperseded(owners: readonly Step[]): Promise<boolean> {
    const step = owners.find((one) => one.isOpen && !one.keepsOnFailure && one.superseded);
    const hold = step?.superseded;
    if (!step || !hold || this.#plan.deps.pause.reason() !== undefined) return false;
    step.hold(hold);
    await this.abandon(step);
    return true;
  }

  /** A command may build or overwrite a file that a later rule manages, which must then follow it. */
  async #revisitAfter({ words, owners }: SharedCommand<Step>): Promise<void> {
    if (controlsService(words) || !owners.every((owner) => owner.isCompliant)) return;
    for (const step of this.#plan.steps) {
      const isLater = owners.some((owner) => dependsOn(step, owner, this.#plan));
      if (isLater && this.#plan.hasReached(step) && step.isEnforced && !step.hasCommand(words))
        await this.#revisit(step);
    }
  }

  async #activate(command: SharedCommand<Step>): Promise<void> {
    const { words, owners } = command;
    const hold = (await this.#whyPending(command)) ?? (await this.#run(command));
    for (const step of owners) {
      const reached = step.commands.length - step.owed.length + (hold === undefined ? 0 : 1);
      if (reached > (this.#attempted.get(step)?.length ?? 0))
        this.#attempted.set(step, step.commands.slice(0, reached));
      if (hold === undefined) step.markActivated();
      else step.hold({ ...hold, reason: `${words.join(' ')} is pending: ${hold.reason}` }, 'error');
    }
    if (hold?.code === 'failed') await this.#rollBack(owners, hold.reason);
  }

  async #whyPending({ words, owners }: SharedCommand<Step>): Promise<Hold | undefined> {
    const { steps, deps } = this.#plan;
    const unfinished = steps.find(
      (step) =>
        step.isOpen &&
        this.#plan.hasReached(step) &&
        step.state === 'held' &&
        owners.some((one) => one.sharesCommand(step)),
    );
    if (unfinished !== undefined && !isPreparation(words)) {
      const { hold, reason } = unfinished.result;
      return { code: hold === 'paused' ? hold : 'manual', reason };
    }
    // A stopped service cannot judge the new files, and may need them to start.
    for (const name of reloadedServices(words)) {
      const facts = await deps.machine.service(name).catch(() => undefined);
      if (facts?.isThere && !facts.isRunning && !(await this.#needsStart(name))) {
        for (const { key } of this.#changeOf(owners))
          deps.states.update(key, { attempted: undefined });
        return { code: 'manual', reason: `service ${name} is not running` };
      }
    }
    return undefined;
  }

  async #run({ words, owners }: SharedCommand<Step>): Promise<Hold | undefined> {
    const [first] = owners;
    if (first === undefined) return undefined;
    const { deps } = this.#plan;
    const sharedWith = owners.slice(1).map(({ author }) => author);
    const declared = owners.map(({ rule }) => rule.restarts).filter((one) => one !== undefined);
    const command = declaredCommand(words, declared.length > 0 ? declared.flat() : undefined);
    await this.#plan.invalidate();
    try {
      const { made, services } = await runVerified(words, deps, {
        needsStart: (name) => this.#needsStart(name),
        run(running) {
          // For an agent that exits before the verification.
          watchServices(
            first,
            running.map((name) => ({ name })),
            deps,
          );
          for (const { key, commands, owed } of owners.filter((step) => step.isOpen)) {
            const attempted = commands.slice(0, commands.length - owed.length + 1);
            deps.states.update(key, { attempted });
          }
          deps.states.save();
          return deps.enforcer.make(command, first.author, { sharedWith });
        },
      });
      if (made.is === 'refused') return made;
      for (const step of owners) {
        watchServices(step, services, deps);
        step.changeIds.push(made.id);
        step.owed = step.owed.slice(1);
        if (step.owed.length === 0) deps.states.update(step.key, { attempted: undefined });
      }
      deps.states.save();
      return undefined;
    } catch (error) {
      if (error instanceof ServiceCrash) this.#recordCrash(error, owners);
      return { code: 'failed', reason: this.#plan.failureText(error) };
    }
  }

  #recordCrash({ services }: ServiceCrash, owners: readonly Step[]): void {
    for (const name of services) this.#exited.add(name);
    for (const step of owners) {
      this.#crashed.add(step);
      watchServices(
        step,
        services.map((name) => ({ name })),
        this.#plan.deps,
      );
    }
  }

  /** It went down after one of these commands, and no operator has stopped it. */
  async #needsStart(name: string): Promise<boolean> {
    const { steps, deps } = this.#plan;
    const watched = steps.flatMap(({ key }) => deps.states.of(key).watched ?? []);
    if (!watched.some((service) => service.name === name)) return false;
    const facts = await deps.machine.service(name).catch(() => undefined);
    return hasFailed(facts) || (this.#exited.has(name) && facts?.isRunning === false);
  }

  async #rollBack(owners: readonly Step[], reason: string): Promise<void> {
    const { deps } = this.#plan;
    // The change stays open, and is restored if its command fails again after the pause.
    if (deps.pause.reason() !== undefined) return;
    const change = this.#changeOf(owners);
    const orderHint = this.#orderHint(owners);
    const note = await this.#restore(change);
    const isRestored = note !== '';
    const hasCrashed = owners.some((step) => this.#crashed.has(step));
    const needsRecovery = isRestored && !(await this.#repeat(change));
    const isDisruptive = isRestored && (hasCrashed || (!needsRecovery && this.#interrupts(change)));
    const isUnrelated = needsRecovery && !hasCrashed && note === RESTORED;
    const remark = isUnrelated ? ', but the command fails with them too' : '';
    for (const step of change) {
      const hint = note.startsWith(RESTORED) && !step.keepsFiles ? KEEP_HINT : '';
      step.hold({ code: 'failed', reason: reason + note + remark + (orderHint || hint) });
    }
    recordFailure(change, { isRestored, needsRecovery, isDisruptive }, deps);
  }

  /** A failed command may need the restart of an earlier rule, which runs last. */
  #orderHint([failed]: readonly Step[]): string {
    if (failed === undefined || controlsService(failed.owed[0] ?? [])) return '';
    for (const earlier of this.#plan.steps.filter((one) => dependsOn(failed, one, this.#plan))) {
      const words = earlier.owed.find((one) => controlsService(one) && !failed.hasCommand(one));
      if (words !== undefined)
        return `; if the command needs "${words.join(' ')}" first, set independent: true on the rule "${earlier.rule.definition.name}"`;
    }
    return '';
  }

  /** These steps, and the open ones that share a command with them or depend on them. */
  #changeOf(steps: readonly Step[]): readonly Step[] {
    const change = new Set(steps);
    const open = this.#plan.steps.filter((step) => step.isOpen);
    for (const step of change) {
      for (const other of open)
        if (step.sharesCommand(other) || this.#isRestoredWith(other, step)) change.add(other);
    }
    return this.#plan.steps.filter((step) => change.has(step));
  }

  #isRestoredWith(step: Step, earlier: Step): boolean {
    return !earlier.keepsOnFailure && dependsOn(step, earlier, this.#plan);
  }

  /** @returns a suffix for the reason; empty if no file had changed */
  async #restore(change: readonly Step[]): Promise<string> {
    const { deps } = this.#plan;
    // A step with a change that stays in place keeps all of its pending commands.
    const changed = change.filter((step) =>
      step.applied.length > 0 || step.planned.length === 0
        ? step.restorable.length > 0
        : step.isOpen,
    );
    const hasFiles = changed.some((step) => step.restorable.length > 0);
    await this.#plan.invalidate();
    for (const step of changed) step.owed = this.#attempted.get(step) ?? step.owed;
    const unrestored = await restoreFiles(changed, deps);
    for (const { key } of change) deps.states.close(key);
    if (unrestored.length > 0) return `; ${unrestoredText(unrestored)}`;
    for (const step of changed) step.owed = this.#attempted.get(step) ?? [];
    if (!hasFiles) return '';
    const kept = change.flatMap(({ applied, keepsFiles }) =>
      applied.filter((each) => each.is === 'remove-tree' || (keepsFiles && writesFile(each))),
    );
    return kept.length === 0 ? RESTORED : `${RESTORED}, except ${pathList(kept.map(objectOf))}`;
  }

  /** Lets the services load the restored files. @returns whether all commands succeeded */
  async #repeat(change: readonly Step[]): Promise<boolean> {
    const left = new Set(change.filter((step) => this.#attempted.has(step)));
    const count = left.size;
    for (;;) {
      const next = nextCommand(new Map([...left].map((step) => [step, step.owed])));
      if (next === undefined) return left.size === count;
      if (await this.#run(next)) for (const step of next.owners) left.delete(step);
    }
  }

  #interrupts(change: readonly Step[]): boolean {
    return change.some((step) =>
      this.#attempted
        .get(step)
        ?.some((words) => declaredCommand(words, step.rule.restarts).interrupts === true),
    );
  }
}
