import type { PackLevel } from '@/common/base/pack';

/** Where a level's files come from. */
const LEVEL_LABELS: Readonly<Record<PackLevel, string>> = {
  core: 'built-in',
  global: 'all nodes',
  zone: 'zone',
  local: 'on the host',
};

/** Where a value is set. Agents append the scope to the place of a group's or node's value. */
export function parameterSource({
  level,
  place,
}: {
  readonly level: PackLevel;
  readonly place: string;
}): string {
  return / \(([^()]+)\)$/.exec(place)?.[1] ?? LEVEL_LABELS[level];
}
