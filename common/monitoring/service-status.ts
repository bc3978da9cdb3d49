import { formatCount } from '@/common/base/format';
import type { RoleCounts, RoleMember } from './role-view';

export interface ServiceStatus {
  readonly kind: 'ok' | 'warning' | 'critical' | 'unknown' | 'stale';
  readonly word: string;
}

const NEEDS_SET_UP: ServiceStatus = { kind: 'unknown', word: 'Needs set-up' };

/** The status that every page and command shows. It is critical only if no member is healthy. */
export function serviceStatus(counts: RoleCounts): ServiceStatus {
  const { unknown, silent, probeFailures = 0, needingSetUp = 0 } = counts;
  const [passing, failing] = [counts.passing - probeFailures, counts.failing + probeFailures];
  const members = passing + failing + unknown + silent;
  const word = `${formatCount(passing)} of ${formatCount(members)} healthy`;
  if (passing === members) return needingSetUp > 0 ? NEEDS_SET_UP : { kind: 'ok', word };
  if (passing > 0) return { kind: 'warning', word };
  if (failing > 0) return { kind: 'critical', word };
  return { kind: unknown > 0 ? 'unknown' : 'stale', word };
}

/** One member's share in `serviceStatus`. */
export function memberStatus(
  { health, probeFailure, needsSetUp }: Pick<RoleMember, 'health' | 'probeFailure' | 'needsSetUp'>,
  isLive: boolean,
): ServiceStatus {
  if (!isLive) return { kind: 'stale', word: 'No data' };
  if (health === 'unknown') return { kind: 'unknown', word: 'Unknown' };
  if (health === 'failing' || probeFailure !== undefined)
    return { kind: 'critical', word: 'Failing' };
  return needsSetUp ? NEEDS_SET_UP : { kind: 'ok', word: 'Healthy' };
}
