import type { StatusKind } from '@/app/_components/ui/status';
import { formatCount } from '@/common/base/format';
import type { RoleCounts } from '@/common/monitoring/role-view';

/** A service's healthy members. It is critical only if one fails and none is healthy. */
export function serviceHealth(counts: RoleCounts): { kind: StatusKind; word: string } {
  const { unknown, silent, probeFailures = 0 } = counts;
  const [passing, failing] = [counts.passing - probeFailures, counts.failing + probeFailures];
  const members = passing + failing + unknown + silent;
  const word = `${formatCount(passing)} of ${formatCount(members)} healthy`;
  if (passing === members) return { kind: 'ok', word };
  if (passing > 0) return { kind: 'warning', word };
  if (failing > 0) return { kind: 'critical', word };
  return { kind: unknown > 0 ? 'unknown' : 'stale', word };
}
