import { AppError } from '@/common/base/errors';
import { RejectedConfiguration } from '../../definitions/define-rule-type';
import type { Plan } from '../../planning/plan';
import type { Step } from '../../planning/step';
import { unrestoredText } from './previous-state';
import { restoreFiles } from './restore-files';

interface FailedItem {
  readonly step: Step;
  readonly item: number;
  /** How many files the step had written before this item. */
  readonly earlier: number;
}

/**
 * Restores an item's files if the program that reads them accepted its configuration before the
 * remediation, and rejects it now.
 * @returns the error to report
 */
export async function restoreIfRejected(
  error: unknown,
  { step, item, earlier }: FailedItem,
  plan: Plan,
): Promise<unknown> {
  const written = step.writeIds.slice(earlier);
  // The files of a change with commands are restored together.
  const isShared = step.isOpen && !step.keepsFiles;
  if (!AppError.is(error) || written.length === 0 || step.rule.definition.keepOnFailure || isShared)
    return error;
  const rejection =
    error instanceof RejectedConfiguration ? error : await rejectionOf(step, item, plan);
  if (rejection === undefined) return error;
  await plan.invalidate();
  const { key, changeIds } = step;
  const unrestored = await restoreFiles([{ key, changeIds, restorable: written }], plan.deps);
  step.stores.followUps.keep(step.author, []);
  const note =
    unrestored.length > 0 ? unrestoredText(unrestored) : 'the previous files were restored';
  return new AppError('INVALID', `${rejection.message}; ${note}`);
}

/** A follow-up command can also fail for other reasons, such as an unreachable mirror. */
async function rejectionOf(step: Step, item: number, plan: Plan): Promise<AppError | undefined> {
  await plan.invalidate();
  return step.finding(item, plan.viewOf(step)).then(
    () => undefined,
    (error: unknown) => (error instanceof RejectedConfiguration ? error : undefined),
  );
}
