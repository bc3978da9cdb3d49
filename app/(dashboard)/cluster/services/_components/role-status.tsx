import { Status, type StatusKind } from '@/app/_components/ui/status';
import { formatCount } from '@/common/base/format';
import type { RoleHealth } from '@/common/monitoring/role';
import type { RoleCounts } from '@/common/monitoring/role-view';

const HEALTH_STATUS: Readonly<Record<RoleHealth, readonly [StatusKind, string]>> = {
  passing: ['ok', 'Passing'],
  failing: ['critical', 'Failing'],
  unknown: ['unknown', 'Unknown'],
};

/** A role's health on a node, or its last known health if the node is stale. */
export function RoleStatus({ health, isOld = false }: { health: RoleHealth; isOld?: boolean }) {
  const [kind, word] = HEALTH_STATUS[health];
  return isOld ? <Status kind="stale" word={`was ${word}`} /> : <Status kind={kind} word={word} />;
}

/** A role's worst status across its nodes, with a count. */
export function RoleHealthSummary({
  passing,
  failing,
  unknown,
  silent,
  probeFailures = 0,
}: RoleCounts) {
  const all = passing + failing + unknown;
  if (failing > 0) {
    return (
      <Status kind="critical" word={`Failing on ${formatCount(failing)} of ${formatCount(all)}`} />
    );
  }
  if (probeFailures > 0) {
    const word = `Probes fail on ${formatCount(probeFailures)} of ${formatCount(all)}`;
    return <Status kind="warning" word={word} />;
  }
  if (unknown > 0) {
    return (
      <Status kind="unknown" word={`Unknown on ${formatCount(unknown)} of ${formatCount(all)}`} />
    );
  }
  if (all === 0) return <Status kind="stale" word={`No data from ${formatCount(silent)}`} />;
  return <Status kind="ok" word={`Passing on ${formatCount(all)}`} />;
}
