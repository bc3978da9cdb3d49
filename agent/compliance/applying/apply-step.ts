import { AppError } from '@/common/base/errors';
import type { Finding } from '../definitions/define-rule-type';
import {
  type Change,
  type CommandChange,
  objectOf,
  onlySetLabels,
  writesFile,
} from '../planning/change';
import type { Plan } from '../planning/plan';
import type { Hold } from '../planning/rule-outcome';
import type { Step } from '../planning/step';
import { retryAdvice } from '../rule-types/command';
import { requireRunning } from './agent-stopping';
import type { Enforced } from './enforcer';
import { restoreIfRejected } from './restore/rejected-change';

/** Per file. Further writes are restored together with the last one. */
const OPEN_WRITES_MAX = 10;

/** Makes a step's changes and sets its result. An item that fails does not stop the others. */
export async function applyStep(step: Step, plan: Plan): Promise<void> {
  const holds = skippedItem(step);
  for (const item of step.resolved?.items.keys() ?? []) {
    const hold = await applyItem(step, item, plan).catch((error: unknown): Hold => {
      return { code: 'failed', reason: plan.failureText(error) };
    });
    if (hold !== undefined) holds.push(hold);
    // The next item would replace this one's pending follow-up commands.
    if (step.stores.followUps.has(step.author.rule)) break;
  }
  setResult(step, holds);
}

function setResult(step: Step, holds: readonly Hold[]): void {
  const hold = holds.find(({ code }) => code === 'failed') ?? holds[0];
  if (hold !== undefined) step.hold(hold, hold.code === 'unknown' ? 'unknown' : hold.state);
  else step.markApplied();
}

function skippedItem({ resolved }: Step): Hold[] {
  if (resolved?.skipped === undefined) return [];
  const { state, reason } = resolved.skipped.result;
  return [{ code: state === 'error' ? 'failed' : 'unknown', reason }];
}

/** @throws {AppError} if a change fails or does not remediate the item */
async function applyItem(step: Step, item: number, plan: Plan): Promise<Hold | undefined> {
  requireRunning(plan.deps);
  const view = plan.viewOf(step);
  // Changes must be based on the host's current state, not on reads cached by other rules.
  await view.forget();
  const { differences, changes, remark = '', hold } = await step.finding(item, view);
  if (hold !== undefined) return hold;
  if (differences.length === 0) return undefined;
  if (changes.length === 0) return { code: 'manual', reason: remark };
  // Its commands and safeguards were omitted for the labels.
  if (step.onlySetsLabels && !onlySetLabels(changes))
    return { code: 'pending', reason: 'its files changed during the run' };
  // This item may have drifted since the plan was made, and have commands of its own.
  if (step.isOpen && step.resolved?.itemCommands) step.owed = step.commands;
  const earlier = step.writeIds.length;
  const work = (): Promise<Hold | undefined> => remediate(step, item, changes, plan);
  const key = changes.find((change): change is CommandChange => change.is === 'command')?.zoneRun;
  try {
    if (key === undefined) return await work();
    return await plan.deps.zoneRuns.perform(key, step, work, (error) => plan.failureText(error));
  } catch (error) {
    const failure = await restoreIfRejected(error, { step, item, earlier }, plan);
    if (key === undefined || !AppError.is(failure)) throw failure;
    const advice = retryAdvice(step.key);
    throw new AppError(failure.code, `the run failed; ${advice}; ${failure.message}`);
  }
}

async function remediate(
  step: Step,
  item: number,
  changes: readonly Change[],
  plan: Plan,
): Promise<Hold | undefined> {
  const { followUps } = step.stores;
  followUps.keep(step.author, changes);
  for (const [at, change] of changes.entries()) {
    const hold = await applyChange(step, change, plan, () => isRemediated(step, item, plan));
    if (hold !== undefined) return hold;
    followUps.keep(step.author, changes.slice(at + 1));
  }
  const left = await step.finding(item, plan.viewOf(step));
  if (left.hold !== undefined || left.differences.length === 0) return left.hold;
  // The rest needs an operator or a later rule, as the next pass would also find.
  if (left.changes.length === 0 && left.remark && !step.isOpen)
    return { code: 'manual', reason: left.remark };
  throw new AppError('CONFLICT', stillDiffers(left));
}

function isRemediated(step: Step, item: number, plan: Plan): Promise<boolean> {
  return step.finding(item, plan.viewOf(step)).then(
    ({ differences, hold }) => differences.length === 0 && hold === undefined,
    () => false,
  );
}

/** @param hasEffect decides the result of a probed command that failed */
async function applyChange(
  step: Step,
  change: Change,
  plan: Plan,
  hasEffect: () => Promise<boolean>,
): Promise<Hold | undefined> {
  const { enforcer, states, clock } = plan.deps;
  await plan.invalidate();
  if (writesFile(change)) requireRunning(plan.deps);
  const { superseded } = step;
  if (superseded !== undefined && !isFollowUp(change)) return superseded;
  let begun: string | undefined;
  const making = enforcer.make(change, step.author, {
    ruleType: step.rule.type.name,
    usesBudget: !step.isRequested && step.failure === undefined,
    onBegin(id) {
      begun = id;
      if (step.isOpen && !step.keepsFiles && writesFile(change))
        states.addOpen(step.key, id, objectOf(change));
    },
  });
  const made = await making.catch(async (error: unknown): Promise<Enforced> => {
    const isProbed = change.is === 'command' && change.isProbed === true;
    if (isProbed && begun !== undefined && (await hasEffect())) return { is: 'made', id: begun };
    throw error;
  });
  if (made.is === 'refused') return made;
  limitWrites(step, made.id, plan);
  step.applied.push(change);
  if (writesFile(change)) step.writeIds.push(made.id);
  step.changeIds.push(made.id);
  if (step.isChanged) states.markDeployed(step.pack, clock.wallMs());
  return undefined;
}

function isFollowUp(change: Change): boolean {
  return change.is === 'command' && change.isFollowUp === true;
}

/** A change stays open while its service is stopped, and must not fill the disk meanwhile. */
function limitWrites(step: Step, id: string, { deps: { enforcer, states } }: Plan): void {
  const path = states.pathOf(id);
  const earlier = step.restorable.filter((other) => other !== id && states.pathOf(other) === path);
  const last = earlier.at(-1);
  if (path !== undefined && last !== undefined && earlier.length >= OPEN_WRITES_MAX)
    enforcer.absorb(id, last);
}

function stillDiffers({ differences: [first], remark }: Finding): string {
  return `after remediation, ${first?.what} is still ${first?.found} instead of ${first?.expected}${remark ? `: ${remark}` : ''}`;
}
