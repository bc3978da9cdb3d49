import type { TimelineEntry, TimelineKind } from '@/common/fleet/timeline';

/** The kind of change, which selects the marker's shape. */
export type ChangeSort = 'push' | 'restart' | 'run' | 'group' | 'silence' | 'other';

/** Nearby changes that share a marker. */
export interface ChangeMark {
  /** Time of the first change. */
  readonly atMs: number;
  readonly sort: ChangeSort;
  readonly changes: readonly TimelineEntry[];
}

const SORTS: Readonly<Partial<Record<TimelineKind, ChangeSort>>> = {
  'desired-state-applied': 'push',
  'node-edited': 'push',
  'configuration-pushed': 'push',
  'agent-started': 'restart',
  'agent-stopped': 'restart',
  'server-started': 'restart',
  'server-restored': 'restart',
  execution: 'run',
  'generator-wrote': 'run',
  'rule-fixed': 'run',
  'group-added': 'group',
  'group-removed': 'group',
  'silence-started': 'silence',
  'silence-ended': 'silence',
};

/** A shared marker takes the shape of the most likely cause. */
const RANKS: readonly ChangeSort[] = ['push', 'run', 'restart', 'silence', 'group', 'other'];

const MARKS_MAX = 6;

function sortOf({ kind }: TimelineEntry): ChangeSort {
  return SORTS[kind] ?? 'other';
}

/**
 * Groups changes within `apartMs` into markers, oldest first. The distance grows if the markers
 * would crowd the chart.
 * @param changes oldest first
 */
export function changeMarks(
  changes: readonly TimelineEntry[],
  apartMs: number,
): readonly ChangeMark[] {
  const together: TimelineEntry[][] = [];
  for (const change of changes) {
    const last = together.at(-1);
    const isNear = last?.[0] !== undefined && change.atMs - last[0].atMs < apartMs;
    if (isNear) last?.push(change);
    else together.push([change]);
  }
  if (together.length > MARKS_MAX) return changeMarks(changes, Math.max(1, apartMs * 1.5));
  return together.flatMap((found) => {
    const sorts = new Set(found.map(sortOf));
    const sort = RANKS.find((one) => sorts.has(one)) ?? 'other';
    return found[0] === undefined ? [] : [{ atMs: found[0].atMs, sort, changes: found }];
  });
}

/** The hovered marker; undefined if none is within `reachMs`. */
export function markAt(
  marks: readonly ChangeMark[],
  atMs: number | undefined,
  reachMs: number,
): ChangeMark | undefined {
  if (atMs === undefined) return undefined;
  const distance = (mark: ChangeMark) => Math.abs(mark.atMs - atMs);
  const near = marks.filter((mark) => distance(mark) <= reachMs);
  return near.sort((a, b) => distance(a) - distance(b))[0];
}
