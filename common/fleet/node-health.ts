import { PROBLEM_STATES } from '@/common/base/check-counts';
import { byHealth, type Health, type HealthState, healthRank } from '@/common/base/health';
import {
  CLOCK_SKEW_MS_MAX,
  type NodeRow,
  type NodeSigns,
  type NodeStatusName,
  nodeStatus,
} from './node';

/** The health that a status implies, before alerts and checks are considered. */
export const STATUS_HEALTH: Readonly<Record<NodeStatusName, HealthState>> = {
  live: 'healthy',
  down: 'down',
  unreporting: 'unreporting',
  stale: 'no-data',
  left: 'left',
  pending: 'pending',
  waiting: 'waiting',
  quarantined: 'quarantined',
  revoked: 'revoked',
};

/** The states that the node's own alert covers. */
export const OFFLINE_STATES: readonly HealthState[] = ['down', 'no-data', 'unreporting'];

/** For sorting by connection. Null for a node that is not expected to report, or never has. */
export function connectionRank(status: NodeStatusName): number | null {
  if (['pending', 'waiting', 'quarantined', 'revoked'].includes(status)) return null;
  return healthRank({ state: STATUS_HEALTH[status], handling: null });
}

/** The open alert of the node itself, another source's alert about it, or a handled check. */
export interface NodeProblem extends Health {
  readonly kind: 'node' | 'check' | 'external';
}

type HealthSigns = Omit<NodeRow, 'health'>;

/** The worst problem that needs attention, or else the worst handled one. Mirrored in SQL. */
export function nodeHealth(
  node: HealthSigns,
  problems: readonly NodeProblem[],
  nowMs: number,
): Health {
  const status = nodeStatus(node, nowMs);
  if (status !== 'live') {
    const alert = problems.find(({ kind }) => kind === 'node');
    const state =
      status === 'stale' && alert?.state === 'critical' ? 'down' : STATUS_HEALTH[status];
    const handling = alert?.handling ?? (node.maintenance && 'maintenance');
    return { state, handling: OFFLINE_STATES.includes(state) ? handling : null };
  }
  const { checks } = node;
  const handled = handledCheckStates(node, problems);
  const [worst] = [
    ...problems.filter(({ kind }) => kind !== 'node'),
    ...PROBLEM_STATES.filter((state) => checks[state] > 0 && !handled.includes(state)).map(
      (state) => ({ state, handling: null }),
    ),
    ...agentProblems(node),
  ].sort(byHealth);
  const otherwise = checks.pending > 0 && checks.ok === 0 ? 'pending' : 'healthy';
  return { state: worst?.state ?? otherwise, handling: worst?.handling ?? null };
}

/** The states in which the node has checks, and all of them are handled. */
export function handledCheckStates(
  { checks }: Pick<NodeRow, 'checks'>,
  problems: readonly NodeProblem[],
): HealthState[] {
  const handled = problems.filter(({ kind }) => kind === 'check');
  return PROBLEM_STATES.filter(
    (state) =>
      checks[state] > 0 && checks[state] <= handled.filter((one) => one.state === state).length,
  );
}

/** These raise no alert, so only the node's maintenance handles them. */
export function agentProblems(node: HealthSigns): Health[] {
  const { collectorsFailing, collectorsUnconfigured, clockSkewMs, maintenance } = node;
  const states: HealthState[] =
    Math.abs(clockSkewMs ?? 0) > CLOCK_SKEW_MS_MAX ? ['clock-skew'] : [];
  if (collectorsFailing > 0)
    states.push(collectorsFailing > collectorsUnconfigured ? 'collector-failing' : 'needs-setup');
  return states.map((state) => ({ state, handling: maintenance && 'maintenance' }));
}

/** The health that the server sent, unless the node has stopped reporting since. */
export function currentHealth(node: NodeSigns & Pick<NodeRow, 'health'>, nowMs: number): Health {
  const status = nodeStatus(node, nowMs);
  if (status === 'live' || OFFLINE_STATES.includes(node.health.state)) return node.health;
  return { state: STATUS_HEALTH[status], handling: null };
}
