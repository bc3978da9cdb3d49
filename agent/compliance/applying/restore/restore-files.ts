import type { PassDeps } from '../../planning/pass-deps';
import { failureText } from '../../planning/rule-outcome';
import type { Step } from '../../planning/step';
import { requireRunning } from '../agent-stopping';
import type { Unrestored } from './previous-state';

/**
 * Restores the files of these steps, newest change first, and then compares each with its backup.
 * A step that is not restored keeps its backups, for the next restore.
 * @returns the files that differ, with the error of their restore
 * @throws {AgentStopping}
 */
export async function restoreFiles(
  steps: readonly Pick<Step, 'key' | 'restorable' | 'changeIds'>[],
  { enforcer, states, isStopped }: PassDeps,
): Promise<Unrestored[]> {
  const changes = steps
    .flatMap((step) => step.restorable.map((id) => ({ step, id })))
    .toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const errors = new Map<string, string>();
  for (const { step, id } of changes.toReversed()) {
    requireRunning({ isStopped });
    const made = await enforcer
      .restore(id)
      .catch((error: unknown) => void errors.set(id, failureText(error)));
    if (made !== undefined) step.changeIds.push(made);
  }
  const found = await enforcer.unrestored(changes.map(({ id }) => id));
  const failed = changes.flatMap(({ step, id }) =>
    (found.get(id) ?? []).map(({ path, reason }) => ({
      step,
      path: path || (states.pathOf(id) ?? `a file of ${step.key}`),
      reason: errors.get(id) ?? reason,
    })),
  );
  for (const step of steps) {
    const isComplete = !failed.some((each) => each.step === step);
    states.update(step.key, { unrestored: isComplete ? undefined : step.restorable });
  }
  return failed;
}
