import { AppError } from '@/common/base/errors';
import { type Claim, type OtherClaims, pathObject } from '../definitions/claims';
import type { ResolvedRule, Unresolved } from '../definitions/resolve-rule';
import type { MachineView } from '../inspection/machine-view';
import { AccessRemovals, removalsOf } from './access-removals';
import { Contradictions, type OwnedClaim } from './contradictions';
import { isLasting } from './lasting-conditions';
import type { Step } from './step';

interface Item {
  readonly step: Step;
  readonly at: number;
  /** As `for_each` names it. */
  readonly name: string | undefined;
}

interface Declared {
  readonly claims: ReadonlyMap<Step, readonly OwnedClaim<Item>[]>;
  readonly contradictions: Contradictions<Item>;
}

/** What the steps of a plan and all other enforced rules of the host manage. */
export class Declarations {
  readonly #own: readonly Step[];
  readonly #resolveOthers: () => Promise<readonly Step[]>;
  readonly #removals: AccessRemovals;
  #others: Promise<readonly Step[]> | undefined;
  /** The mark changes with the desired state of any step. */
  #declared: { readonly mark: string; readonly found: Promise<Declared> } | undefined;

  /** @param resolveOthers called at most once, and only if a step or a checkout differs */
  constructor(
    own: readonly Step[],
    resolveOthers: () => Promise<readonly Step[]>,
    machine: MachineView,
  ) {
    this.#removals = new AccessRemovals(machine);
    this.#own = own;
    this.#resolveOthers = resolveOthers;
  }

  /** A step's desired state without the access that other rules remove, if that differs. */
  async overrideOf(step: Step): Promise<ResolvedRule | Unresolved | undefined> {
    if (!step.isEnforced || step.rule.type.withoutAccess === undefined) return undefined;
    return this.#removals.applyTo(step, removalsOf(await this.#all()));
  }

  /** Why each contradicted item of a step may not be applied, by its position. */
  async conflictsOf(step: Step, machine: MachineView): Promise<ReadonlyMap<number, string>> {
    const conflicts = new Map<number, string>();
    if (!step.isEnforced && (step.resolved?.items.length ?? 0) < 2) return conflicts;
    // Asking a program for its spelling is only worthwhile for a step of such a type.
    const asked = step.rule.type.normalise && machine;
    const { claims, contradictions } = await (step.isEnforced
      ? this.#current(asked)
      : declare([step], this.#removals, asked));
    const mayCompete = isLasting(step);
    for (const claim of claims.get(step) ?? []) {
      const { owner } = claim;
      if (conflicts.has(owner.at)) continue;
      const other = contradictions.find(claim, (each) =>
        each.step === step ? each.at !== owner.at : mayCompete && isLasting(each.step),
      );
      if (other !== undefined) conflicts.set(owner.at, conflictText(claim, owner, other.owner));
    }
    return conflicts;
  }

  /** Whether an enforced rule, or any rule of this file, manages a path's content or existence. */
  async isManaged(path: string, file: Step['file']): Promise<boolean> {
    const object = pathObject(path);
    return (await this.claimsFor(file)).claims.some(
      (claim) => claim.object === object && /^(?:content|existence)$/.test(claim.property),
    );
  }

  /** The claims of the enforced rules, and of all rules of this file. */
  async claimsFor(file: Step['file']): Promise<OtherClaims> {
    const audited = this.#own.filter((step) => step.file === file && !step.isEnforced);
    const declared = [await this.#current(), await declare(audited, this.#removals)];
    return {
      claims: declared.flatMap(({ claims }) => [...claims.values()].flat()),
      unsettled: (await this.#all()).map(whyUnsettled).find(Boolean),
    };
  }

  async #all(): Promise<readonly Step[]> {
    this.#others ??= this.#resolveOthers();
    return [...this.#own.filter(({ isEnforced }) => isEnforced), ...(await this.#others)];
  }

  async #current(machine?: MachineView): Promise<Declared> {
    const steps = await this.#all();
    const mark = [machine === undefined, ...steps.map(({ author }) => author.version)].join();
    if (this.#declared?.mark !== mark)
      this.#declared = { mark, found: declare(steps, this.#removals, machine) };
    return this.#declared.found;
  }
}

function whyUnsettled({ key, rule, resolved, state, isOpen }: Step): string | undefined {
  // A restore would point the link to its previous target.
  if (isOpen && rule.type.name === 'symlink')
    return `nothing is removed until the commands of "${key}" have succeeded`;
  const isUnresolved = resolved ? resolved.skipped !== undefined : state !== 'inapplicable';
  return isUnresolved && ['archive', 'directory', 'git-checkout'].includes(rule.type.name)
    ? `nothing is removed while the directory of "${key}" is unknown`
    : undefined;
}

/**
 * A removal of access has already won, so it contradicts nothing.
 * @param machine lets rule types normalise their items
 */
async function declare(
  steps: readonly Step[],
  access: AccessRemovals,
  machine?: MachineView,
): Promise<Declared> {
  const removals = removalsOf(steps);
  const claims = new Map<Step, OwnedClaim<Item>[]>();
  for (const step of steps) {
    const desired = (await access.applyTo(step, removals)) ?? step.resolved;
    const { items = [], names = [] } = desired && 'items' in desired ? desired : {};
    const own: OwnedClaim<Item>[] = [];
    for (const [at, item] of items.entries()) {
      const owner = { step, at, name: names[at] };
      own.push(...(await claimsOf(step, item, machine)).map((claim) => ({ ...claim, owner })));
    }
    claims.set(step, own);
  }
  return { claims, contradictions: new Contradictions([...claims.values()].flat()) };
}

/** An invalid item manages nothing, and its inspection reports why. */
async function claimsOf(
  { rule: { type } }: Step,
  item: unknown,
  machine?: MachineView,
): Promise<readonly Claim[]> {
  try {
    return type.manages(machine && type.normalise ? await type.normalise(item, machine) : item);
  } catch (error) {
    if (AppError.is(error)) return [];
    throw error;
  }
}

function conflictText({ object, property }: Claim, one: Item, other: Item): string {
  const label = ({ step, name }: Item): string => {
    const rule = step.file.kind === 'generators' ? step.file.key : `"${step.key}"`;
    return name === undefined ? rule : `item ${name} of ${rule}`;
  };
  const isOwn = one.step === other.step;
  const both = isOwn
    ? `items ${one.name} and ${other.name} of for_each`
    : `${label(one)} and ${label(other)}`;
  return `${both} contradict each other on the ${property} of ${object}, so neither is applied; change or remove one of them`;
}
