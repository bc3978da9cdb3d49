import type { DetectedMember } from './cluster-api';

/** Chooses deterministically: a relay of this zone, another member of it, or any relay. */
export function chooseSeed(
  found: readonly DetectedMember[],
  zone: string,
): DetectedMember | undefined {
  const rank = ({ zone: of, isRelay }: DetectedMember) => (of === zone ? 2 : 0) + (isRelay ? 1 : 0);
  const [first] = found.toSorted(
    (one, other) => rank(other) - rank(one) || one.address.localeCompare(other.address),
  );
  return first;
}
