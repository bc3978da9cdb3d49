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
export type Wave = <Node extends Candidate>(
  candidates: readonly Node[],
  fleet: number,
) => readonly Node[];

/** The node count of a wave such as `3` or `10%`; undefined for other waves. */
export function waveSize(text: string, fleet: number): number | undefined {
  const [, digits, percent] = /^(\d{1,6})\s*(%?)$/.exec(text.trim()) ?? [];
  if (digits === undefined) return undefined;
  const amount = Number(digits);
  return percent === '' ? amount : Math.ceil((fleet * Math.min(amount, 100)) / 100);
}

/**
 * Parses a wave: a count (`3`), a share of the fleet (`10%`), `all` for the rest, or a group
 * expression (`zone:lyon` for a zone). Numbers count online nodes, because only they can validate a
 * revision.
 * @throws {ExpressionError} for other input
 */
export function readWave(text: string): Wave {
  if (waveSize(text, 0) !== undefined)
    return (candidates, fleet) =>
      candidates.filter(({ isHere }) => isHere).slice(0, waveSize(text, fleet));
  if (text.trim() === 'all') return (candidates) => candidates;
  const isSelected = compileGroupSet(readGroupSet(text));
  return (candidates) => candidates.filter(({ groups }) => isSelected(groups));
}
