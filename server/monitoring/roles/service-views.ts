import { dnsName, type MemberDecision } from '@/common/fleet/service-members';
import type { RoleHealth } from '@/common/monitoring/role';
import type { RoleMember, RoleRow } from '@/common/monitoring/role-view';
import type { ReportedCandidate } from './service-queries';

export type DecidedMember = ReportedCandidate & MemberDecision;

const DEFAULT_DOMAIN = 'opsbro';
const PORTS_MAX = 8;
const HEALTH_ORDER: readonly RoleHealth[] = ['failing', 'unknown', 'passing'];

/** @param members at least one, in the order of their roles' IDs */
export function serviceRow(name: string, members: readonly DecidedMember[]): RoleRow {
  const live = members.filter(({ isLive }) => isLive);
  const withHealth = (wanted: RoleHealth): DecidedMember[] =>
    live.filter(({ health }) => health === wanted);
  const failing = withHealth('failing');
  const defined = members.find(({ role }) => !role.isDetected);
  const { id = name, pack = '', summary = '' } = (defined ?? members[0])?.role ?? {};
  const ports = members.flatMap(({ endpoints = [] }) => endpoints.map(({ port }) => port));
  const label = dnsName(name);
  const probeFailures = withHealth('passing').filter(({ probeFailure }) => probeFailure).length;
  const needingSetUp = withHealth('passing').filter(({ needsSetUp }) => needsSetUp).length;
  return {
    ...{ id, pack, summary, name },
    dnsName: label === undefined ? null : `${label}.service.${DEFAULT_DOMAIN}`,
    passing: withHealth('passing').length,
    failing: failing.length,
    unknown: withHealth('unknown').length,
    silent: members.length - live.length,
    ...(probeFailures > 0 && { probeFailures }),
    ...(needingSetUp > 0 && { needingSetUp }),
    failingSinceMs:
      failing.length === 0 ? null : Math.min(...failing.map(({ role }) => role.sinceMs)),
    serving: members.filter(({ excludedBy }) => excludedBy === null).length,
    ports: [...new Set(ports)].sort((one, other) => one - other).slice(0, PORTS_MAX),
    isDetected: defined === undefined,
  };
}

/** Failing members first and stale ones last. The sort is stable. */
export function byUrgency(one: DecidedMember, other: DecidedMember): number {
  return (
    Number(other.isLive) - Number(one.isLive) ||
    HEALTH_ORDER.indexOf(one.health) - HEALTH_ORDER.indexOf(other.health) ||
    Number(one.probeFailure === null) - Number(other.probeFailure === null)
  );
}

export function memberView(member: DecidedMember): RoleMember {
  const { nodeId, zone, health, targets, excludedBy, isGossiping, endpoints = [] } = member;
  const { id: role, reason, sinceMs } = member.role;
  return {
    ...{ nodeId, name: member.nodeName, ...member.signs, health, reason, sinceMs },
    ...{ role, zone, endpoints, targets, excludedBy, isGossiping },
    ...(member.probeFailure && { probeFailure: member.probeFailure }),
    ...(member.needsSetUp && { needsSetUp: true }),
  };
}
