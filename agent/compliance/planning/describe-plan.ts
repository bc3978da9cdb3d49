import type { PlannedChange, PlannedRule, RuleFix } from '@/common/compliance/compliance';
import { isWindows } from '@/common/node/is-windows';
import type { Commands } from '../applying/pending-commands';
import type { LoadedRules } from '../definitions/loaded-rules';
import { allowCommand, isAllowlistRefusal } from '../safeguards/allowlist';
import { Safeguards } from '../safeguards/safeguards';
import { type Change, changeText, objectOf } from './change';
import { shellCommand } from './change-command';
import { changeDiff } from './change-diff';
import { commandOrder } from './command-order';
import { applyDependencies, isProvisional } from './dependencies';
import { isPrivate } from './is-private';
import type { PassDeps } from './pass-deps';
import { Plan, type PlanRequest } from './plan';
import { postCommand } from './post-command';
import type { Step } from './step';

/**
 * The plan of a pass for the files in `shown`, regardless of their mode. It changes nothing.
 * @param onSteps receives their inspected steps
 */
export async function describePlan(
  request: PlanRequest,
  shown: readonly LoadedRules[],
  deps: PassDeps,
  onSteps?: (steps: readonly Step[]) => void,
): Promise<readonly PlannedRule[]> {
  await using plan = new Plan({ ...request, isPreview: true }, deps);
  await plan.inspect();
  const safeguards = new Safeguards(plan);
  // A slot only delays a step, so the rules that need it are planned after it.
  for (const step of plan.steps) if (step.result.hold === 'slot') step.retry();
  for (const step of plan.steps.filter(({ isDue }) => isDue)) {
    applyDependencies(step, plan);
    const hold = step.isDue ? safeguards.overBudget(step, false) : undefined;
    if (hold !== undefined) step.hold(hold);
  }
  const steps = plan.steps.filter(({ file }) => shown.includes(file));
  onSteps?.(steps);
  const enforced = steps.filter(({ isEnforced, resolved }) => isEnforced && resolved !== undefined);
  const commands = commandOrder(
    new Map(enforced.map((step) => [step, step.planned.length > 0 ? step.commands : step.owed])),
  );
  const described: PlannedRule[] = [];
  for (const step of steps) {
    // A shared command is listed once, after the last change that it serves.
    const shared = commands
      .filter(({ owners }) => owners.at(-1) === step)
      .map(({ words }) => words);
    const isAlone = !step.isEnforced && step.planned.length > 0;
    described.push(await describeStep(step, isAlone ? step.commands : shared, plan));
  }
  return described;
}

async function describeStep(step: Step, commands: Commands, plan: Plan): Promise<PlannedRule> {
  const { file, rule, reported: result } = step;
  const { name, title } = rule.definition;
  const planned: PlannedChange[] = [];
  for (const change of step.planned)
    planned.push(await describeChange(step, change, rule.type.name, plan.deps));
  for (const words of commands)
    planned.push(await describeChange(step, postCommand(words), undefined, plan.deps));
  const { state, reason, differences } = result;
  const mode = file.modeOf(name);
  const described = {
    ...{ rules: file.key, name, title, type: rule.type.name, differences, planned },
    ...(step.override && { overriddenBy: step.override.by }),
    ...(mode !== file.compiled.definition.mode && { mode }),
  };
  if (step.planned.length > 0) {
    return {
      ...described,
      state: 'drifted',
      reason: plannedReason(step),
      fix: fixOf(step, plan.deps),
    };
  }
  const isRefused = plan.deps.restriction?.hasRefused(step);
  if (!step.isEnforced || step.resolved === undefined || isRefused || !isProvisional(step, plan))
    return { ...described, state, reason };
  return {
    ...described,
    state: 'pending',
    reason: `planned after the earlier changes${state === 'error' ? `; now: ${reason}` : ''}`,
  };
}

/** A held step's reason is shown with each of its changes instead. */
function plannedReason({ waiver, isEnforced, isDue, result, override }: Step): string {
  const isHeld = waiver !== undefined || (isEnforced && !isDue);
  return (isHeld ? '' : result.reason) || (override?.reason ?? '');
}

async function describeChange(
  step: Step,
  change: Change,
  ruleType: string | undefined,
  { enforcer, machine, states }: PassDeps,
): Promise<PlannedChange> {
  const { hold, reason } = step.result;
  const isHidden = change.is !== 'command' && hasSecret(step, states);
  // A slot only delays the change by minutes.
  const held = hold === undefined || hold === 'slot' ? '' : reason;
  const simulated = await machine.preview(change);
  return {
    text: changeText(simulated.change),
    diff: isHidden ? '' : changeDiff(change),
    refusal: step.isEnforced
      ? (enforcer.refusal(change, step.author, ruleType)?.reason ?? simulated.refusal ?? held)
      : (step.waiver ?? 'the rule only audits'),
    isPrivate: isHidden || (await isPrivate(change, machine.files)),
  };
}

function hasSecret({ secrets, planned }: Step, states: PassDeps['states']): boolean {
  return secrets.needed.size > 0 || planned.some((change) => states.hasSecret(objectOf(change)));
}

function fixOf(step: Step, { enforcer, states }: PassDeps): RuleFix {
  const { file, rule, planned, author } = step;
  const commands = step.commands.map(postCommand);
  const waiver = step.stores.waiverOf(file.compiled.id, rule.definition.name);
  const hold = [
    ...planned.map((change) => enforcer.refusal(change, author, rule.type.name)),
    ...commands.map((change) => enforcer.refusal(change, author, undefined)),
  ].find(Boolean);
  const refusal = waiver ?? hold?.reason ?? '';
  // A pasted command would lack its user and input, and leave no record in the zone.
  const needsAgent = planned.some((one) => one.is === 'command' && (one.context ?? one.zoneRun));
  return {
    command:
      isWindows || needsAgent || hasSecret(step, states)
        ? ''
        : shellCommand([...planned, ...commands]),
    refusal,
    allowCommand: isAllowlistRefusal(refusal)
      ? allowCommand(rule.type.name, planned, step.commands)
      : '',
  };
}
