import type { Plan } from './plan';
import { isFailure } from './rule-outcome';
import type { Step } from './step';

/**
 * How a step relates to an earlier one. `after` is declared. `sequence` is an earlier rule of the
 * same file. `order` is a rule of a generator's pack, which only runs first.
 */
function linkOf(
  step: Step,
  earlier: Step,
  { order }: Plan,
): 'after' | 'sequence' | 'order' | undefined {
  if (earlier.file === step.file) {
    const { after } = step.rule.definition;
    if (after === undefined) return 'sequence';
    return after.includes(earlier.rule.definition.name) ? 'after' : undefined;
  }
  if (order.get(step.file.key)?.after.includes(earlier.file.key)) return 'after';
  const isOwnRule = earlier.pack === step.pack && earlier.file.kind === 'compliance';
  return isOwnRule && step.file.kind === 'generators' ? 'order' : undefined;
}

function stepsBefore(step: Step, { steps }: Plan): readonly Step[] {
  return steps.slice(0, steps.indexOf(step));
}

export function dependsOn(step: Step, other: Step, plan: Plan): boolean {
  const link = linkOf(step, other, plan);
  return (link === 'after' || link === 'sequence') && stepsBefore(step, plan).includes(other);
}

/** The later steps that are expected to complete a step's change before its commands run. */
export function partnersOf(step: Step, plan: Plan): readonly Step[] {
  return plan.steps.filter((other) => {
    if (!step.sharesCommand(other)) return false;
    if (other.isDue) return obstacleOf(other, plan, new Set([step])) === undefined;
    const isApplicable = other.result.state === 'error' || other.lacksValue;
    return step.isChanged && other.isChanged && isApplicable && isProvisional(other, plan);
  });
}

/** Holds a step if one that it depends on, or shares a command with, cannot be completed. */
export function applyDependencies(step: Step, plan: Plan): void {
  const hasOwnReason = step.planned.length > 0 && step.isEnforced && !step.isDue;
  // Otherwise a blocked step would alternate between queued and skipped with every slot.
  if ((hasOwnReason && step.result.hold !== 'slot') || step.state === 'inapplicable') return;
  const failed = stepsBefore(step, plan).find(
    (other) =>
      other.result.state === 'error' &&
      // An error of the whole file is each rule's own.
      other.result.reason !== step.result.reason &&
      linkOf(step, other, plan) === 'sequence' &&
      !isProvisional(other, plan) &&
      !isExcused(step, other),
  );
  if (failed !== undefined) block(step, failed, 'unknown', '');
  else if (!hasOwnReason && step.isEnforced && step.resolved !== undefined && !step.isCompliant) {
    const cause = findCause(step, plan, new Set([step]));
    if (cause !== undefined)
      block(step, cause, blockedState(step, cause), independenceHint(step, cause, plan));
  }
}

/** A failure alerts by itself, so the steps that it blocks must not alert as well. */
function blockedState({ isDue }: Step, { result, awaitsZone }: Step): 'drifted' | 'unknown' {
  return isDue && result.state !== 'error' && !awaitsZone ? 'drifted' : 'unknown';
}

function block(step: Step, cause: Step, state: 'drifted' | 'unknown', hint: string): void {
  const { hold: code = 'failed', reason } = cause.result;
  // These hold the whole host, and the server recognises their wording.
  const isShared = code === 'slot' || code === 'paused';
  step.block(
    cause,
    { code, reason: isShared ? reason : `skipped because ${causeText(step, cause)}${hint}` },
    state,
  );
}

/** A suffix for the reason of a step that only a common command ties to its cause. */
export function independenceHint(step: Step, cause: Step, plan: Plan): string {
  const isPartner = step.sharesCommand(cause) && !dependsOn(step, cause, plan);
  return isPartner
    ? '; they have the same command, so set independent: true to apply it alone'
    : '';
}

/** Such as `site.nginx: TLS key failed`. */
export function causeText(step: Step, { file, rule, result }: Step): string {
  const name = rule.definition.title ?? rule.definition.name;
  const qualified = file.kind === 'generators' ? file.key : `${file.key}: ${name}`;
  const label = file === step.file ? name : qualified;
  if (result.state === 'error') return `${label} failed`;
  const status = result.state === 'unknown' ? 'unknown' : 'not compliant';
  return `${label} is ${status}${result.reason && `: ${result.reason}`}`;
}

/** The step because of which a due one cannot be completed in this pass. */
export function findObstacle(step: Step, plan: Plan): Step | undefined {
  return findCause(step, plan, new Set([step]));
}

/** Looks ahead through steps that are still due, so that half a change is not even written. */
function findCause(step: Step, plan: Plan, seen: Set<Step>): Step | undefined {
  const position = plan.steps.indexOf(step);
  const related = plan.steps
    .map((other, at) => ({
      other,
      link: at < position ? linkOf(step, other, plan) : undefined,
      isPartner: step.isDue && step.sharesCommand(other),
    }))
    .filter(({ link, isPartner }) => link !== undefined || isPartner);
  for (const { other, link, isPartner } of related) {
    const cause = obstacleOf(other, plan, seen);
    if (cause === undefined || cause === step || isExcused(step, cause)) continue;
    if (blocks(link, step, other, cause) || (isPartner && isSameChange(step, other, cause)))
      return cause;
  }
  return undefined;
}

/** The step, itself or another, because of which this one cannot be completed. */
function obstacleOf(step: Step, plan: Plan, seen: Set<Step>): Step | undefined {
  if (step.waiver !== undefined) return undefined;
  if (step.isDue) return seen.has(step) ? undefined : findCause(step, plan, seen.add(step));
  if (step.state !== 'held') return undefined;
  return step.cause ?? (isProvisional(step, plan) ? undefined : step);
}

/** Its inspection may succeed after earlier changes, such as the creation of a file's owner. */
export function isProvisional(step: Step, plan: Plan): boolean {
  if (plan.hasReached(step) || step.planned.length > 0 || step.state !== 'held') return false;
  if (step.awaitsZone) return false;
  const needsProgram = step.resolved === undefined;
  return stepsBefore(step, plan).some(
    (other) => other.isDue && linkOf(step, other, plan) && (other.runsProgram || !needsProgram),
  );
}

function blocks(link: ReturnType<typeof linkOf>, step: Step, other: Step, cause: Step): boolean {
  const { hold } = cause.result;
  const isQueued = hold === 'slot' || hold === 'budget';
  if (link === 'order') return isQueued && step.isChanged;
  if (link === 'sequence')
    return (
      cause.runsOncePerZone || isQueued || isFailure(hold) || lacksInput(cause) || cause !== other
    );
  // A rule that only waits to remediate drift must not delay a file that follows the cluster.
  const isWaiting = isQueued || cause.awaitsZone;
  return link === 'after' && (!isWaiting || step.isChanged || step.file.kind !== 'generators');
}

function lacksInput(step: Step): boolean {
  return lacksSecret(step) || lacksRelease(step);
}

/** Later rules must not activate a new release whose server could not be reached. */
function lacksRelease({ isChanged, resolved, result, rule }: Step): boolean {
  const isFetched = ['get-url', 'git-checkout'].includes(rule.type.name);
  return (
    isFetched &&
    isChanged &&
    resolved !== undefined &&
    !resolved.skipped &&
    result.hold === 'unknown'
  );
}

/** A secret arrives after its rule, and a service must not start without it. */
function lacksSecret({ lacksValue, secrets }: Step): boolean {
  return lacksValue && secrets.needed.size > 0;
}

/** Failures that must not keep a step from ending an outage. */
function isExcused(step: Step, cause: Step): boolean {
  // A service may fail to start until its configuration is corrected.
  if (cause.startsService && cause.result.state === 'error')
    return (step.isDue || step.result.hold === 'slot') && !step.runsProgram;
  // The host is as it was when this step last complied.
  const { failure } = cause;
  const isUnaffected = !step.isChanged && !step.isOpen && !failure?.partners.includes(step.key);
  const isRestored = failure?.isRestored === true && cause.restorable.length === 0;
  return isRestored && step.isEnforced && isUnaffected;
}

/** Whether two steps with a common command are parts of one change, not of unrelated ones. */
function isSameChange(step: Step, other: Step, cause: Step): boolean {
  if (other.isOpen || other.failure?.partners.includes(step.key)) return true;
  if (step.failure?.partners.includes(other.key)) return true;
  const { hold } = cause.result;
  if (hold === 'manual' || other.failure !== undefined) return false;
  if (other.resolved === undefined && hold === 'unknown' && !cause.lacksValue) return false;
  if (step.isChanged) return other.isChanged;
  const isWaiting = hold === 'slot' || hold === 'budget' || hold === 'interruption';
  return !other.isChanged && other.planned.length > 0 && (isWaiting || cause !== other);
}
