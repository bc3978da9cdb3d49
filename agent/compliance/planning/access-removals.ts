import type { RemovedAccess } from '../definitions/removed-access';
import type { ResolvedRule, Unresolved } from '../definitions/resolve-rule';
import { isLasting } from './lasting-conditions';
import { outcome } from './rule-outcome';
import type { Step } from './step';

/** The access that an enforced step ends. */
export interface Removal {
  readonly step: Step;
  readonly removed: RemovedAccess;
}

export function removalsOf(steps: readonly Step[]): Removal[] {
  return steps.flatMap((step) => {
    const all = (step.resolved?.items ?? []).flatMap(
      (item) => step.rule.type.removes?.(item) ?? [],
    );
    if (all.length === 0 || !step.isEnforced || !isLasting(step)) return [];
    return all.map((removed) => ({ step, removed: withKeyFiles(removed, step) }));
  });
}

/** A new file is not among those that the revocation has read, so the usual names count too. */
function withKeyFiles(removed: RemovedAccess, { file }: Step): RemovedAccess {
  if (removed.is !== 'revoked') return removed;
  const { account } = removed;
  const isKeyFile = (path: string): boolean =>
    !/revoked/i.test(path) &&
    (file.looked.has(path) ||
      (/authori[sz]ed.?keys|^\/etc\/ssh\/.*keys[^/]*\//.test(path) &&
        (account === undefined || path.split('/').includes(account))));
  return { ...removed, isKeyFile };
}

/** A step's desired state without the removed access; `undefined` if that changes nothing. */
export function withoutRemoved(
  { resolved, rule }: Step,
  removals: readonly Removal[],
): ResolvedRule | Unresolved | undefined {
  const { withoutAccess } = rule.type;
  if (resolved === undefined || withoutAccess === undefined) return undefined;
  const overriddenBy = new Set<string>();
  const all = resolved.items.map((item) =>
    removals.reduce((wanted, { step, removed }) => {
      const left = wanted === undefined ? undefined : withoutAccess(wanted, removed);
      if (left !== wanted) overriddenBy.add(step.file.key);
      return left;
    }, item),
  );
  const items = all.filter((item) => item !== undefined);
  const isLeft = (_: unknown, at: number): boolean => all[at] !== undefined;
  const [names, itemCommands] = [
    resolved.names?.filter(isLeft),
    resolved.itemCommands?.filter(isLeft),
  ];
  if (overriddenBy.size === 0) return undefined;
  const reason = `the removal of access in ${[...overriddenBy].join(', ')} overrides`;
  const advice = 'remove that account or key from this rule';
  if (items.length > 0 || resolved.skipped !== undefined) {
    const override = { by: [...overriddenBy], reason: `${reason} part of this rule; ${advice}` };
    return { ...resolved, items, names, itemCommands, override };
  }
  const override = { by: [...overriddenBy], reason: `${reason} this rule; ${advice}` };
  return { result: outcome('not-eligible', override.reason), override };
}
