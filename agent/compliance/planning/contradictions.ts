import { AppError } from '@/common/base/errors';
import { grouped } from '@/common/base/grouped';
import type { Claim } from '../definitions/claims';

/** A claim, and the item of a step that made it. */
export interface OwnedClaim<Owner> extends Claim {
  readonly owner: Owner;
}

/** An edit can remove another's line that a third edit then supplies, as a block does. */
const ROUNDS = 3;

/** Finds the claims that would keep reverting each other. */
export class Contradictions<Owner> {
  readonly #claims: ReadonlyMap<string, readonly OwnedClaim<Owner>[]>;
  /** By property: whether all of its claims can hold at once. */
  readonly #agreements = new Map<string, boolean>();

  constructor(claims: readonly OwnedClaim<Owner>[]) {
    this.#claims = grouped(claims, keyOf);
  }

  /** The first claim of a relevant owner that contradicts this one. */
  find(claim: Claim, isRelevant: (owner: Owner) => boolean): OwnedClaim<Owner> | undefined {
    const key = keyOf(claim);
    const all = this.#claims.get(key) ?? [];
    const isAgreed = this.#agreements.get(key) ?? (all.length < 2 || agree(all));
    this.#agreements.set(key, isAgreed);
    if (isAgreed) return undefined;
    return all.find((other) => isRelevant(other.owner) && !agree([claim, other]));
  }
}

function keyOf({ object, property }: Claim): string {
  return `${object}\0${property}`;
}

/** Whether remediating in turn reaches a value that all of them keep. */
function agree(claims: readonly Claim[]): boolean {
  let value = '';
  for (let round = 0; round < ROUNDS; round++) {
    for (const claim of claims) value = edited(value, claim);
    if (claims.every((claim) => edited(value, claim) === value)) return true;
  }
  return false;
}

/** An edit that fails changes nothing, and the rule's inspection reports why. */
function edited(value: string, { edit }: Claim): string {
  try {
    return edit(value);
  } catch (error) {
    if (AppError.is(error)) return value;
    throw error;
  }
}
