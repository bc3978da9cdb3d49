import { handlingOf } from '@/common/alerting/handling';
import type { IncidentRow } from '@/common/alerting/incident';
import { metricRuleState } from '@/common/alerting/metric-rule-state';
import type { HealthCount, ProblemSummary } from '@/common/alerting/problem-summary';
import { CHECK_STATES_BY_RANK, type CheckCounts, countsOf } from '@/common/base/check-counts';
import { grouped } from '@/common/base/grouped';
import { HEALTH_ORDER, type Health, needsAttention } from '@/common/base/health';
import type { Attention, Overview } from '@/common/fleet/node';
import { attentionOfCheck, attentionOfNode, byAttention } from '@/common/monitoring/attention';
import type { NodeProblems } from '@/common/monitoring/node-problem';
import { findDeliveryProblems } from '@/server/alerting/channels/delivery-health';
import type { NodeService } from '@/server/fleet/nodes/node-service';
import { firingAlerts, problemKeys } from '@/server/metric-rules/rule-alerts';
import type { QueryRuleService } from '@/server/metric-rules/rules-module';
import { countHandledChecks, findProblems } from '@/server/monitoring/checks/check-list-queries';
import type { createCheckService } from '@/server/monitoring/checks/check-service';
import type { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import { withStates } from '@/server/monitors/monitor-reader';
import { findMonitors } from '@/server/monitors/monitor-store';
import type { HealthService } from '../health/health-service';
import { type Alerted, alertOf, findAlerted } from './node-problem-queries';
import { type NodeProblemDeps, problemsOfNode } from './node-problems';
import {
  countOpenAlerts,
  findAlertedChannels,
  findOtherAlerts,
  withoutAlerted,
} from './summary-queries';

interface SummaryServiceDeps extends NodeProblemDeps {
  readonly nodes: Pick<NodeService, 'fleet' | 'byHealth' | 'find'>;
  readonly checks: Pick<ReturnType<typeof createCheckService>, 'counts' | 'problems'>;
  readonly deployedMonitors: Pick<DeployedMonitors, 'list'>;
  readonly queryRules: Pick<QueryRuleService, 'list'>;
  readonly health: Pick<HealthService, 'server'>;
}

export interface SummaryService {
  get(): Promise<ProblemSummary>;
  overview(): Promise<Overview>;
  ofNode(nodeId: string): Promise<NodeProblems>;
}

export function createSummaryService(deps: SummaryServiceDeps): SummaryService {
  return {
    get: () => summaryOf(deps),
    overview: () => overviewOf(deps),
    ofNode: (nodeId) => problemsOfNode(deps, nodeId),
  };
}

async function summaryOf(deps: SummaryServiceDeps): Promise<ProblemSummary> {
  const { database, clock } = deps;
  const alerts = (await countOpenAlerts(database)).map(({ isAcknowledged, hold, ...one }) => ({
    ...one,
    handling: handlingOf(isAcknowledged, hold),
  }));
  const { counts } = await deps.checks.counts();
  const handled = await countHandledChecks(database, clock.wallMs());
  const handledCounts = byState(handled);
  const unhandled = CHECK_STATES_BY_RANK.map((state) => ({
    state,
    handling: null,
    count: counts[state] - handledCounts[state],
  }));
  const nodes = (await deps.nodes.byHealth()).map((one) => ({ ...one, count: one.ids.length }));
  const [monitors, rules] = [await monitorsOf(deps), await rulesOf(deps)];
  return {
    sections: {
      alerts: byHealth(alerts),
      nodes: byHealth(nodes),
      checks: byHealth([...unhandled, ...handled]),
      monitors: byHealth(monitors.map(asDown)),
      metricRules: byHealth(rules),
    },
    alerts: byState(alerts),
    unhandled: byState(alerts.filter(needsAttention)),
    checks: counts,
    monitors: byState(monitors),
    metricRules: byState(rules),
  };
}

const NO_NODE = { nodeId: '', nodeName: '', nodes: 0, check: null, sinceMs: null };
const RULE = { ...NO_NODE, kind: 'metric-rule' } as const;
const SERVER = {
  ...NO_NODE,
  kind: 'server',
  state: 'warning',
  title: 'Server',
  path: '/settings/health',
} as const;

function attentionOfAlert({
  id,
  severity,
  handling,
  title,
  openedMs,
  node,
  held,
  notifications = [],
}: IncidentRow): Attention {
  const about = { ...NO_NODE, ...(node && { nodeId: node.id, nodeName: node.name, nodes: 1 }) };
  const shown = { title, text: title, path: `/alerts/${id}`, sinceMs: openedMs };
  return {
    ...about,
    kind: 'alert',
    state: severity,
    handling,
    ...shown,
    alert: alertOf(id, held, notifications),
  };
}

async function overviewOf(deps: SummaryServiceDeps): Promise<Overview> {
  const { database, clock } = deps;
  const fleet = await deps.nodes.fleet();
  const nowMs = clock.wallMs();
  const isFailing = (one: Health): boolean => one.handling !== null || needsAttention(one);
  const monitors = (await monitorsOf(deps)).filter(isFailing).map(asDown);
  const rules = (await rulesOf(deps)).filter(isFailing);
  const names = monitors.map(({ name }) => name);
  const stored = await findMonitors(database, names);
  const listed = [...monitors, ...rules].flatMap(({ keys }) => keys);
  const alerts = await findOtherAlerts(database, listed, nowMs);
  const server = [
    ...(await withoutAlerted(database, deps.health.server().problems)),
    ...(await findDeliveryProblems(database, await findAlertedChannels(database))),
  ];
  const ofNodes = [
    ...fleet.nodes.flatMap((node) => attentionOfNode(node, nowMs)),
    ...(await findProblems(database, nowMs, true)).map(attentionOfCheck),
  ];
  const alerted = await findAlerted(
    database,
    [...new Set(ofNodes.map((one) => one.nodeId))],
    listed,
  );
  const alertOfKeys = (keys: readonly string[]): Pick<Attention, 'alert'> => {
    const alert = alerted.find(({ key }) => keys.includes(key))?.alert;
    return alert ? { alert } : {};
  };
  const ofNode = grouped(alerted, ({ nodeId }) => nodeId);
  const all = [
    ...ofNodes.map((item) => withAlert(item, ofNode.get(item.nodeId) ?? [])),
    ...monitors.map(({ name, title, state, handling, keys }): Attention => {
      const { output: text = '', sinceMs = null } = stored.get(name)?.status ?? {};
      const shown = { title, text, sinceMs, path: `/monitors/${name}`, ...alertOfKeys(keys) };
      return { ...NO_NODE, kind: 'monitor', state, handling, ...shown };
    }),
    ...rules.map(
      ({ keys, count: _, ...rule }): Attention => ({ ...RULE, ...rule, ...alertOfKeys(keys) }),
    ),
    ...alerts.map(attentionOfAlert),
    ...server.map((text): Attention => ({ ...SERVER, handling: null, text })),
  ].sort(byAttention);
  return {
    ...fleet,
    problems: await deps.checks.problems(),
    attention: all.filter(needsAttention),
    handled: all.filter(({ handling }) => handling !== null),
  };
}

/** @param alerted the open problems of the item's node */
function withAlert(item: Attention, alerted: readonly Alerted[]): Attention {
  const own = alerted.find(({ kind, check }) =>
    item.check === null
      ? kind === 'node' && item.kind.startsWith('node-')
      : kind === 'check' && check === item.check,
  );
  return own === undefined ? item : { ...item, alert: own.alert };
}

/** The monitors that are not paused. */
async function monitorsOf({ database, clock, deployedMonitors }: SummaryServiceDeps) {
  const all = await withStates(database, await deployedMonitors.list(), clock.wallMs());
  return all.filter(({ definition }) => !definition?.paused).map((one) => ({ ...one, count: 1 }));
}

/** Pages call a critical monitor down. */
function asDown<Monitor extends Health>({ state, ...monitor }: Monitor) {
  return { ...monitor, state: state === 'critical' ? ('down' as const) : state };
}

async function rulesOf({ queryRules }: SummaryServiceDeps) {
  return (await queryRules.list()).flatMap((group) =>
    group.rules.map((rule) => ({
      state: metricRuleState(rule),
      handling: rule.handling ?? null,
      title: rule.name,
      text: [...firingAlerts({ ...group, rules: [rule] }).values()][0]?.text ?? '',
      path: `/checks/rules?q=${encodeURIComponent(rule.name)}`,
      keys: problemKeys(group, rule),
      count: 1,
    })),
  );
}

function sumOf(rows: readonly HealthCount[], { state, handling }: Partial<Health>): number {
  return rows
    .filter((row) => row.state === state && (handling === undefined || row.handling === handling))
    .reduce((sum, { count }) => sum + count, 0);
}

function byHealth(rows: readonly HealthCount[]): HealthCount[] {
  const all = HEALTH_ORDER.map((health) => ({ ...health, count: sumOf(rows, health) }));
  return all.filter(({ count }) => count > 0);
}

function byState(rows: readonly HealthCount[]): CheckCounts {
  return countsOf(CHECK_STATES_BY_RANK.map((state) => sumOf(rows, { state })));
}
