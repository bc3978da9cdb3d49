import type { DetectorState, GroupMembership } from '@/common/monitoring/detection';
import type { Output, Paint } from '../output';

/** A symbol and label for each state, so that colour is never the only indicator. */
const MARKS: Record<DetectorState, { readonly shape: string; readonly paint: Paint }> = {
  matched: { shape: '●', paint: 'green' },
  error: { shape: '▲', paint: 'red' },
  pending: { shape: '◌', paint: 'cyan' },
  'not-matched': { shape: '○', paint: 'dim' },
};

export function detectorStateText(state: DetectorState, out: Output): string {
  const { shape, paint } = MARKS[state];
  return out.paint(paint, `${shape} ${state}`);
}

/** Why a node is in a group: `assigned on the server`, `detected by system.os`. */
export function membershipText({
  source,
  detector,
}: Pick<GroupMembership, 'source' | 'detector'>): string {
  if (source === 'given') return 'assigned on the server';
  if (source === 'configured') return 'configured locally';
  return source === 'detected'
    ? `detected by ${detector}`
    : `from the hosting provider, by ${detector}`;
}
