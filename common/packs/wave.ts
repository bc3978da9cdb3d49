import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';

/** A node that has not been sent the revision. */
export interface Candidate {
  readonly nodeId: string;
  /** Includes its zone as `zone:lyon`. */
  readonly groups: ReadonlySet<string>;
  readonly isHere: boolean;
}

/**
 * Selects the next nodes.
 * @param fleet total node count
 */
export type Wave = (candidates: readonly Candidate[], fleet: number) => readonly Candidate[];

/**
 * Parses a wave: a count (`3`), a share of the fleet (`10%`), `all` for the rest, or a group
 * expression (`zone:lyon` for a zone). Numbers count online nodes, because only they can validate a
 * revision.
 * @throws {ExpressionError} for other input
 */
export function readWave(text: string): Wave {
  const [, digits, percent] = /^(\d{1,6})\s*(%?)$/.exec(text.trim()) ?? [];
  if (digits !== undefined) {
    const amount = Number(digits);
    return (candidates, fleet) => {
      const wanted = percent === '' ? amount : Math.ceil((fleet * Math.min(amount, 100)) / 100);
      return candidates.filter(({ isHere }) => isHere).slice(0, wanted);
    };
  }
  if (text.trim() === 'all') return (candidates) => candidates;
  const isSelected = compileGroupSet(readGroupSet(text));
  return (candidates) => candidates.filter(({ groups }) => isSelected(groups));
}
