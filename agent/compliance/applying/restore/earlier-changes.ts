import type { PassDeps } from '../../planning/pass-deps';
import { reloadedServices } from '../../planning/post-command';
import { hasFailed } from '../verify-services';
import { pendingCommandsOf } from './withdrawn-changes';

/**
 * Version 0.4.0 did not store which commands of an open change had started. As in its own restores,
 * each pending one counts as attempted.
 * @returns the keys of these unverified steps
 */
export function adoptEarlierChanges(deps: PassDeps): string[] {
  const keys = deps.states.earlierOpenKeys.filter((key) => pendingCommandsOf(key, deps).length > 0);
  for (const key of keys) deps.states.update(key, { attempted: pendingCommandsOf(key, deps) });
  return keys;
}

/** Keeps the files of adopted changes that only wait for a stopped service, as a pass does. */
export async function keepForStoppedServices(
  keys: readonly string[],
  deps: PassDeps,
): Promise<void> {
  const { states, machine } = deps;
  for (const key of keys) {
    const [words = []] = pendingCommandsOf(key, deps);
    for (const name of reloadedServices(words)) {
      const facts = await machine.service(name).catch(() => undefined);
      if (facts?.isThere && !facts.isRunning && !hasFailed(facts))
        states.update(key, { attempted: undefined });
    }
  }
}
