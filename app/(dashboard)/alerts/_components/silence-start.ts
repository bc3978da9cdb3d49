import type { IncidentDetail } from '@/common/alerting/incident';
import type { SilenceStart } from './silence-form';

const NODES_MAX = 500;
const ITEMS_MAX = 500;
const CHECKS_MAX = 100;

/**
 * Silence scopes that cover these incidents' open problems: failing nodes with all their checks,
 * and checks on other nodes. One matcher cannot express both.
 */
export function silenceStartsOf(
  incidents: readonly Pick<IncidentDetail, 'members'>[],
): readonly SilenceStart[] {
  const open = incidents
    .flatMap(({ members }) => members)
    .filter(({ severity, nodeId }) => severity !== 'ok' && nodeId !== null);
  const whole = open.filter(({ check }) => check === null);
  const wholeIds = new Set(whole.map(({ nodeId }) => nodeId));
  const others = open.filter(({ nodeId }) => !wholeIds.has(nodeId));
  const starts = [whole, others].filter(({ length }) => length > 0).map(startOf);
  // Monitors and query alerts concern no node, so they are matched by their check alone.
  const checks = incidents
    .flatMap(({ members }) => members)
    .flatMap(({ severity, nodeId, check }) =>
      severity !== 'ok' && nodeId === null ? (check ?? []) : [],
    );
  if (checks.length === 0 || starts.length === 2) return starts;
  return [...starts, { nodes: [], checks: [...new Set(checks)].slice(0, CHECKS_MAX) }];
}

function startOf(members: IncidentDetail['members']): SilenceStart {
  const names = new Map(members.map(({ nodeId, nodeName }) => [nodeId ?? '', nodeName]));
  const checks = [...new Set(members.flatMap(({ check }) => check ?? []))];
  const items = members.flatMap(({ item }) => item ?? []);
  return {
    // An item matcher would exclude the checks without items.
    ...(items.length === members.length && { items: [...new Set(items)].slice(0, ITEMS_MAX) }),
    nodes: [...names].slice(0, NODES_MAX).map(([id, name]) => ({ id, name })),
    checks: checks.slice(0, CHECKS_MAX),
  };
}
