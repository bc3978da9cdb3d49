import { AppError } from '@/common/base/errors';
import { type Claim, pathObject } from '../definitions/claims';
import type { ResolvedRule, Unresolved } from '../definitions/resolve-rule';
import { removalsOf, withoutRemoved } from './access-removals';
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
  /** Changes with the desired state of any step. */
  readonly mark: string;
  readonly claims: ReadonlyMap<Step, readonly OwnedClaim<Item>[]>;
  readonly contradictions: Contradictions<Item>;
}

/** What the steps of a plan and all other enforced rules of the host manage. */
export class Declarations {
  readonly #own: readonly Step[];
  readonly #resolveOthers: () => Promise<readonly Step[]>;
  #others: Promise<readonly Step[]> | undefined;
  #declared: Declared | undefined;

  /** @param resolveOthers called at most once, and only if a step or a checkout differs */
  constructor(own: readonly Step[], resolveOthers: () => Promise<readonly Step[]>) {
    this.#own = own;
    this.#resolveOthers = resolveOthers;
  }

  /** A step's desired state without the access that other rules remove, if that differs. */
  async overrideOf(step: Step): Promise<ResolvedRule | Unresolved | undefined> {
    if (!step.isEnforced || step.rule.type.withoutAccess === undefined) return undefined;
    return withoutRemoved(step, removalsOf(await this.#all()));
  }

  /** Why each contradicted item of a step may not be applied, by its position. */
  async conflictsOf(step: Step): Promise<ReadonlyMap<number, string>> {
    const conflicts = new Map<number, string>();
    if (!step.isEnforced && (step.resolved?.items.length ?? 0) < 2) return conflicts;
    const { claims, contradictions } = step.isEnforced ? await this.#current() : declare([step]);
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
    const audited = this.#own.filter((step) => step.file === file && !step.isEnforced);
    const object = pathObject(path);
    return [await this.#current(), declare(audited)].some(({ claims }) =>
      [...claims.values()]
        .flat()
        .some((claim) => claim.object === object && /^(?:content|existence)$/.test(claim.property)),
    );
  }

  async #all(): Promise<readonly Step[]> {
    this.#others ??= this.#resolveOthers();
    return [...this.#own.filter(({ isEnforced }) => isEnforced), ...(await this.#others)];
  }

  async #current(): Promise<Declared> {
    const steps = await this.#all();
    if (this.#declared?.mark !== markOf(steps)) this.#declared = declare(steps);
    return this.#declared;
  }
}

function markOf(steps: readonly Step[]): string {
  return steps.map(({ author }) => author.version).join();
}

/** A removal of access has already won, so it contradicts nothing. */
function declare(steps: readonly Step[]): Declared {
  const removals = removalsOf(steps);
  const claims = new Map(
    steps.map((step) => {
      const desired = withoutRemoved(step, removals) ?? step.resolved;
      const { items = [], names = [] } = desired && 'items' in desired ? desired : {};
      const own = items.flatMap((item, at) => {
        const owner = { step, at, name: names[at] };
        return claimsOf(step, item).map((claim) => ({ ...claim, owner }));
      });
      return [step, own];
    }),
  );
  const contradictions = new Contradictions([...claims.values()].flat());
  return { mark: markOf(steps), claims, contradictions };
}

/** An invalid item manages nothing, and its inspection reports why. */
function claimsOf({ rule }: Step, item: unknown): readonly Claim[] {
  try {
    return rule.type.manages(item);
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
