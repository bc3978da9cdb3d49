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
  /** By property. Every contradiction involves one of these, so others need no comparison. */
  readonly #unmet = new Map<string, readonly OwnedClaim<Owner>[]>();

  constructor(claims: readonly OwnedClaim<Owner>[]) {
    this.#claims = grouped(claims, keyOf);
  }

  /** The first claim of a relevant owner that contradicts this one. */
  find(
    claim: OwnedClaim<Owner>,
    isRelevant: (owner: Owner) => boolean,
  ): OwnedClaim<Owner> | undefined {
    const key = keyOf(claim);
    const all = this.#claims.get(key) ?? [];
    const unmet = this.#unmet.get(key) ?? (all.length < 2 ? [] : unmetClaims(all));
    this.#unmet.set(key, unmet);
    return (unmet.includes(claim) ? all : unmet).find(
      (other) => isRelevant(other.owner) && unmetClaims([claim, other]).length > 0,
    );
  }
}

function keyOf({ object, property }: Claim): string {
  return `${object}\0${property}`;
}

/** The claims that still want a change after all have been remediated in turn. */
function unmetClaims<Each extends Claim>(claims: readonly Each[]): readonly Each[] {
  let [value, unmet] = ['', claims];
  for (let round = 0; round < ROUNDS && unmet.length > 0; round++) {
    value = claims.reduce(edited, value);
    const result = value;
    unmet = claims.filter((claim) => edited(result, claim) !== result);
  }
  return unmet;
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
