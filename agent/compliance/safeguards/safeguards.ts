import { MINUTE_MS } from '@/common/base/duration';
import { WAITS_FOR_DRAIN, WAITS_FOR_TURN } from '@/common/compliance/compliance';
import { backoffMs } from '../applying/failures';
import { findObstacle, partnersOf } from '../planning/dependencies';
import type { PassDeps } from '../planning/pass-deps';
import type { Plan } from '../planning/plan';
import { postCommand } from '../planning/post-command';
import type { Hold } from '../planning/rule-outcome';
import type { Step } from '../planning/step';
import { interruptingChanges, possibleInterruptionsOf } from './interruption';

/** A further change of a pack within this time corrects or completes the previous one. */
const CORRECTION_MS = 10 * MINUTE_MS;
/** How often a step asks whether the host has been drained. */
const DRAIN_POLL_MS = 1_000;

/** Decides which steps of a freshly inspected plan may change the host now. */
export class Safeguards {
  readonly #plan: Plan;
  /** A pass that starts in its slot may finish. */
  readonly #hasSlot: boolean;
  readonly #backingOff: ReadonlySet<Step>;
  /** Failed steps that a correction or an operator retries early. */
  readonly #woken: ReadonlySet<Step>;
  readonly #prompt: ReadonlySet<Step>;

  constructor(plan: Plan) {
    this.#plan = plan;
    const failed = plan.steps.filter((step) => step.isEnforced && step.failure !== undefined);
    this.#woken = new Set(failed.filter((step) => this.#isWoken(step)));
    this.#backingOff = new Set(failed.filter((step) => !this.#mayRetry(step)));
    const { turn, drain } = plan.deps;
    this.#hasSlot =
      !plan.steps.some((step) => step.isDue) || drain?.isActive === true || turn.waitMs() === 0;
    this.#prompt = new Set(this.#hasSlot ? [] : plan.steps.filter((step) => this.#isPrompt(step)));
    for (const step of plan.steps) this.apply(step);
  }

  /** Holds a step for reasons of its own. */
  apply(step: Step): void {
    const isOwing = step.isEnforced && step.isCompliant && step.owed.length > 0;
    if (!step.isDue && !isOwing) return;
    const hold = step.isDue
      ? (this.forbidden(step) ?? this.#backoff(step) ?? this.#limited(step))
      : this.#backoff(step);
    if (hold !== undefined) step.hold(hold);
  }

  /** A file changed without its reload would only appear remediated, so all must be allowed. */
  forbidden(step: Step): Hold | undefined {
    const { enforcer } = this.#plan.deps;
    const changes = step.commands.length > 0 ? step.planned : step.planned.slice(0, 1);
    return [
      ...step.commands.map((words) => enforcer.refusal(postCommand(words), step.author, undefined)),
      ...changes.map((change) => enforcer.refusal(change, step.author, step.rule.type.name)),
    ].find((hold) => hold !== undefined);
  }

  /** Whether this pass only repeats its commands, with the previous files. */
  isRecovering(step: Step): boolean {
    const isRetried = !this.#backingOff.has(step) && !this.#woken.has(step);
    return step.isEnforced && step.failure?.needsRecovery === true && isRetried;
  }

  /** A change that has begun is completed regardless of the budget. */
  overBudget(step: Step, joinsQueue: boolean): Hold | undefined {
    const { steps, deps } = this.#plan;
    if (this.#isExempt(step) || steps.some((other) => other.isOpen && other.isDue))
      return undefined;
    const reason = deps.budget.refusal(deps.clock.wallMs(), joinsQueue ? step.key : undefined);
    return reason === undefined ? undefined : { code: 'budget', reason };
  }

  /**
   * Drains the host before the first step of a change that may interrupt a service, so that no file
   * of that change waits for its command meanwhile.
   */
  async awaitingDrain(step: Step): Promise<Hold | undefined> {
    const { steps, deps } = this.#plan;
    if (deps.drain === undefined || step.isOpen) return undefined;
    const isSameDeployment = (other: Step): boolean =>
      step.commands.length > 0 && step.isChanged && other.isChanged && other.pack === step.pack;
    const later = steps
      .filter((other) => other.isDue && isSameDeployment(other))
      .filter((other) => findObstacle(other, this.#plan)?.runsOncePerZone !== true);
    const change = new Set([step, ...partnersOf(step, this.#plan), ...later]);
    const interruptions = [...change].flatMap(possibleInterruptionsOf);
    if (interruptions.length === 0 || (await deps.drain.request(interruptions))) return undefined;
    return { code: 'slot', reason: WAITS_FOR_DRAIN };
  }

  #isExempt(step: Step): boolean {
    const isShared = (other: Step): boolean =>
      other.isRequested && (other.isDue || other.isOpen) && step.sharesCommand(other);
    return step.isRequested || step.isOpen || this.#plan.steps.some(isShared);
  }

  #backoff(step: Step): Hold | undefined {
    const isHeld = this.#backingOff.has(step) || this.isRecovering(step);
    return isHeld && step.failure ? { code: 'failed', reason: step.failure.reason } : undefined;
  }

  #limited(step: Step): Hold | undefined {
    const { budget, clock, drain } = this.#plan.deps;
    // Neither limit protects a service that is already failing.
    if (this.#plan.interruptsOnlyFailing(step)) return undefined;
    const reason = interruptingChanges(step)
      .map((change) => budget.interruption(change, clock.wallMs()))
      .find(Boolean);
    if (reason !== undefined && !this.#isExempt(step) && !this.#joinsFirstRepair(step))
      return {
        code: 'interruption',
        reason: `${reason}; to continue now, run "opsbro compliance launch ${step.file.key}"`,
      };
    const leftMs = drain?.isActive ? undefined : staggerLeftMs(step, this.#plan.deps);
    const isTime = leftMs === undefined ? this.#hasSlot || this.#prompt.has(step) : leftMs <= 0;
    if (isTime || step.isOpen || this.#isInWave(step)) return undefined;
    return { code: 'slot', reason: WAITS_FOR_TURN };
  }

  /** A wave is the slot of the deployment's steps, and of those that share their commands. */
  #isInWave(step: Step): boolean {
    const isDeployed = (other: Step): boolean => other.isChanged && other.planned.length > 0;
    const isAffected =
      step.isChanged ||
      this.#plan.steps.some((other) => isDeployed(other) && step.sharesCommand(other));
    return isAffected && this.#plan.deps.turn.isInWave();
  }

  /** Whether its service is restarted for drift that has not been remediated recently. */
  #joinsFirstRepair(step: Step): boolean {
    const { steps, deps } = this.#plan;
    const isFirstRepair = (one: Step): boolean =>
      one.planned.length > 0 &&
      one.hasSameDesiredState &&
      one.failure === undefined &&
      !deps.budget.isRecent(deps.states.of(one.key).repairedMs, deps.clock.wallMs());
    return steps.some((one) => (one === step || step.sharesCommand(one)) && isFirstRepair(one));
  }

  /** Whether it need not wait for this host's slot. */
  #isPrompt(step: Step): boolean {
    const { steps, deps } = this.#plan;
    if (step.isManual) return true;
    // Generated files would be stale if they waited, but simultaneous restarts are worse.
    if (interruptingChanges(step).length > 0) return false;
    if (step.failure !== undefined || (step.isChanged && isCorrection(step.pack, deps)))
      return true;
    if (step.file.kind === 'generators' || step.startsService) return true;
    const due = steps.filter((other) => other.isDue && other.isChanged === step.isChanged);
    if (!step.isChanged)
      return due.some((other) => other.file.kind === 'generators' && step.sharesCommand(other));
    // A host that is being built serves nothing of this pack yet.
    const isNew = deps.states.deployedMs(step.pack) === undefined;
    return isNew && due.some((one) => one.pack === step.pack && installs(one));
  }

  #isWoken(step: Step): boolean {
    return this.#plan.steps.some((other) => {
      const isPartner = other === step || step.failure?.partners.includes(other.key) === true;
      if (isPartner && other.isManual) return true;
      if (other.failure !== undefined || other.result.hold !== undefined) return false;
      // Another change of the pack may supply what was missing. Retrying it is harmless.
      const mayHelp = other.isDue && other.isChanged && other.pack === step.pack;
      const isEarlier = this.#plan.steps.indexOf(other) < this.#plan.steps.indexOf(step);
      return (
        isPartner ||
        (mayHelp &&
          isEarlier &&
          !step.runsProgram &&
          !step.failure?.isRestored &&
          !step.sharesCommand(other))
      );
    });
  }

  /** A retry does not join an unrelated change, which would be restored with it. */
  #mayRetry(step: Step): boolean {
    const { steps, deps } = this.#plan;
    if (this.#woken.has(step)) return true;
    const isFresh = (other: Step): boolean =>
      other.isDue && !other.isChanged && other.failure === undefined && step.sharesCommand(other);
    const leftMs = backoffMs(step, deps.clock.wallMs());
    return leftMs <= -MINUTE_MS || (leftMs <= 0 && !steps.some(isFresh));
  }
}

export function isCorrection(pack: string, { clock, states }: PassDeps): boolean {
  const ageMs = clock.wallMs() - (states.deployedMs(pack) ?? Number.NEGATIVE_INFINITY);
  return ageMs >= 0 && ageMs < CORRECTION_MS;
}

/** The time until a step that waits for its slot, or for a drain, may continue. */
export function slotWaitMs(step: Step, deps: PassDeps): number {
  if (deps.drain?.isActive) return DRAIN_POLL_MS;
  return staggerLeftMs(step, deps) ?? deps.turn.waitMs();
}

/** The time until a correction may interrupt a service; `undefined` for other steps. */
function staggerLeftMs(step: Step, { clock, turn }: PassDeps): number | undefined {
  const { correctedMs } = step.file;
  if (correctedMs === undefined || !step.isChanged || interruptingChanges(step).length === 0)
    return undefined;
  return correctedMs + turn.staggerMs() - clock.nowMs();
}

/** Without a version, a package rule changes only a host that lacks the package. */
function installs({ rule, resolved }: Step): boolean {
  const isPlain = (item: unknown): boolean => {
    const { installed, version, at_least, latest } = Object(item);
    return installed !== false && !latest && (version ?? at_least) === undefined;
  };
  return rule.type.name === 'package' && resolved?.items.every(isPlain) === true;
}
