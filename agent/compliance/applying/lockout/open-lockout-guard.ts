import type { Enforcer } from '../enforcer';
import type { PassQueue } from '../pass-queue';
import { namesOf } from '../restore/withdrawn-changes';
import { LockoutGuard, type LockoutGuardDeps } from './lockout-guard';
import { undoneText } from './lockout-holds';
import { undoUnconfirmed } from './undo-unconfirmed';

interface LockoutGuardOptions extends Omit<LockoutGuardDeps, 'passes' | 'undo' | 'onUndone'> {
  /** These need the guard, so they are created after it. */
  readonly parts: () => { readonly passes: PassQueue; readonly enforcer: Enforcer };
}

/** A guard that undoes changes through the enforcer, and reports each undo as rule events. */
export function openLockoutGuard({ parts, ...options }: LockoutGuardOptions): LockoutGuard {
  const { network, clock } = options;
  return new LockoutGuard({
    ...options,
    passes: () => parts().passes,
    undo(changes) {
      const { passes, enforcer } = parts();
      return undoUnconfirmed(changes, { ...passes.deps, enforcer, network });
    },
    onUndone(undone) {
      for (const step of undone.steps) {
        const { kind, rules, rule } = namesOf(step.key);
        parts().passes.deps.onWithdrawn(kind, {
          ...{ rules, rule, atMs: clock.wallMs(), changes: step.ids },
          from: 'fixed',
          to: step.left.length > 0 ? 'error' : 'drifted',
          text: undoneText(undone, step),
        });
      }
    },
  });
}
