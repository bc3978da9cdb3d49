import { AppError } from '@/common/base/errors';
import type { RemovedAccess } from '../definitions/removed-access';
import type { ResolvedRule, Unresolved } from '../definitions/resolve-rule';
import type { MachineView } from '../inspection/machine-view';
import { isLasting } from './lasting-conditions';
import { outcome } from './rule-outcome';
import type { Step } from './step';

/** The access that an enforced step ends. */
interface Removal {
  readonly step: Step;
  readonly removed: RemovedAccess;
}

type Revocation = Extract<RemovedAccess, { is: 'revoked' }>;

/** Takes removed accounts and keys out of the desired state of other rules. */
export class AccessRemovals {
  readonly #machine: MachineView;
  /** By account. Finding them reads every home, so it is done only for a file with a revoked key. */
  readonly #keyFiles = new Map<string | undefined, Promise<ReadonlySet<string>>>();

  constructor(machine: MachineView) {
    this.#machine = machine;
  }

  /** A step's desired state without that access; `undefined` if that changes nothing. */
  async applyTo(
    step: Step,
    removals: readonly Removal[],
  ): Promise<ResolvedRule | Unresolved | undefined> {
    const known: Removal[] = [];
    for (const { step: remover, removed } of removals) {
      const own = removed.is === 'revoked' ? await this.#withKeyFiles(removed, step) : removed;
      known.push({ step: remover, removed: own });
    }
    return withoutRemoved(step, known);
  }

  async #withKeyFiles(removed: Revocation, { resolved, rule }: Step): Promise<Revocation> {
    const doubtful: string[] = [];
    const note = (path: string): boolean => {
      if (!isNamedLikeKeyFile(path, removed.account)) doubtful.push(path);
      return false;
    };
    for (const item of resolved?.items ?? [])
      rule.type.withoutAccess?.(item, { ...removed, isKeyFile: note });
    const files = doubtful.length === 0 ? undefined : await this.#findKeyFiles(removed);
    const isKeyFile = (path: string): boolean =>
      isNamedLikeKeyFile(path, removed.account) || files?.has(path) === true;
    return { ...removed, isKeyFile };
  }

  #findKeyFiles({ account, findKeyFiles }: Revocation): Promise<ReadonlySet<string>> {
    const found =
      this.#keyFiles.get(account) ??
      findKeyFiles(this.#machine).catch((error: unknown) => {
        if (AppError.is(error)) return new Set<string>();
        throw error;
      });
    this.#keyFiles.set(account, found);
    return found;
  }
}

export function removalsOf(steps: readonly Step[]): Removal[] {
  return steps.flatMap((step) => {
    const { removals } = step;
    if (removals.length === 0 || !step.isEnforced || !isLasting(step)) return [];
    return removals.map((removed) => ({ step, removed }));
  });
}

/** A later rule may create the account or the setting with which sshd reads such a file. */
function isNamedLikeKeyFile(path: string, account: string | undefined): boolean {
  const isUsual = /authori[sz]ed.?keys|^\/etc\/ssh\/.*keys[^/]*\//.test(path);
  const isOwn = account === undefined || path.split('/').includes(account);
  return isUsual && isOwn && !/revoked/i.test(path);
}

function withoutRemoved(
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
