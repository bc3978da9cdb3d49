import { setImmediate } from 'node:timers/promises';
import { handlingOf } from '@/common/alerting/handling';
import type { IncidentRow } from '@/common/alerting/incident';
import { metricRuleState } from '@/common/alerting/metric-rule-state';
import type { HealthCount, ProblemSummary } from '@/common/alerting/problem-summary';
import { CHECK_STATES_BY_RANK, type CheckCounts, countsOf } from '@/common/base/check-counts';
import { grouped } from '@/common/base/grouped';
import { HEALTH_ORDER, type Health, needsAttention } from '@/common/base/health';
import type { Attention, Overview } from '@/common/fleet/node';
import type { OverviewQuery } from '@/common/fleet/node-query';
import { attentionOfCheck, attentionOfNode, byAttention } from '@/common/monitoring/attention';
import type { NodeProblems } from '@/common/monitoring/node-problem';
import { findDeliveryProblems } from '@/server/alerting/channels/delivery-health';
import { findMaintenance } from '@/server/alerting/silences/node-maintenance';
import type { Sql, Transactional } from '@/server/db/database';
import { FingerprintedRead } from '@/server/db/fingerprinted-read';
import { LockQueue } from '@/server/db/lock-queue';
import { SharedRead } from '@/server/db/shared-read';
import { readSnapshot } from '@/server/db/snapshot';
import { findFleetRows } from '@/server/fleet/nodes/fleet-queries';
import type { HealthMoment } from '@/server/fleet/nodes/node-health-queries';
import { firingAlerts, problemKeys } from '@/server/metric-rules/rule-alerts';
import type { QueryRuleService } from '@/server/metric-rules/rules-module';
import { findOutputs } from '@/server/monitoring/checks/check-list-queries';
import type { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import { withStates } from '@/server/monitors/monitor-reader';
import { findMonitors } from '@/server/monitors/monitor-store';
import type { HealthService } from '../health/health-service';
import { asAgentStopped } from './agent-stop-text';
import { findCoveredNodes } from './collector-fault-queries';
import { type FleetSummary, fleetSummaryAt } from './fleet-summary-queries';
import { type Alerted, alertOf, findAlerted } from './node-problem-queries';
import { type NodeProblemDeps, problemsOfNode } from './node-problems';
import {
  countOpenAlerts,
  findAlertedChannels,
  findOtherAlerts,
  type OpenAlerts,
  withoutAlerted,
} from './summary-queries';

interface SummaryServiceDeps extends NodeProblemDeps {
  readonly database: Transactional;
  readonly deployedMonitors: Pick<DeployedMonitors, 'list'>;
  readonly queryRules: Pick<QueryRuleService, 'list'>;
  readonly health: Pick<HealthService, 'server'>;
}

export interface SummaryService {
  get(): Promise<ProblemSummary>;
  overview(query?: OverviewQuery): Promise<Overview>;
  ofNode(nodeId: string): Promise<NodeProblems>;
}

/** What the counters and the overview have in common. */
interface Sources {
  readonly moment: HealthMoment;
  readonly fleet: FleetSummary;
  readonly openAlerts: readonly OpenAlerts[];
  readonly monitors: Awaited<ReturnType<typeof monitorsOf>>;
  readonly rules: Awaited<ReturnType<typeof rulesOf>>;
}

export function createSummaryService(deps: SummaryServiceDeps): SummaryService {
  const { database, clock } = deps;
  const kept = new FingerprintedRead<FleetSummary>();
  const readFleet = async (sql: Sql) => {
    const nowMs = clock.wallMs();
    const moment = { nowMs, maintenanceOf: await findMaintenance(sql, nowMs) };
    const fleet = await kept.get(sql, fleetSummaryAt(moment));
    return { moment, fleet, openAlerts: await countOpenAlerts(sql) };
  };
  const sources = new SharedRead<Sources>({
    clock,
    restMsAfter: () => 0,
    // A page and its layout request them in the same turn of the event loop.
    gather: () => setImmediate(),
    async read() {
      const [monitors, rules, fleet] = await Promise.all([
        monitorsOf(deps),
        rulesOf(deps),
        readSnapshot(database, readFleet),
      ]);
      return { ...fleet, monitors, rules };
    },
  });
  // One event refreshes all open pages. They take turns, so that reports wait for at most one.
  const turns = new LockQueue();
  return {
    get: async () => summaryOf(await sources.since(clock.nowMs())),
    async overview(query = {}) {
      const current = await sources.since(clock.nowMs());
      const { problems } = deps.health.server();
      return turns.run(() =>
        readSnapshot(database, (sql) => overviewOf(sql, current, problems, query)),
      );
    },
    ofNode: (nodeId) => problemsOfNode(deps, nodeId),
  };
}

function summaryOf({ fleet, openAlerts, monitors, rules }: Sources): ProblemSummary {
  const alerts = openAlerts.map(({ isAcknowledged, hold, ...one }) => ({
    ...one,
    handling: handlingOf(isAcknowledged, hold),
  }));
  const { checks: counts, handledChecks: handled } = fleet;
  const handledCounts = byState(handled);
  const unhandled = CHECK_STATES_BY_RANK.map((state) => ({
    state,
    handling: null,
    count: counts[state] - handledCounts[state],
  }));
  return {
    sections: {
      alerts: byHealth(alerts),
      nodes: byHealth(fleet.nodes.byHealth),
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

async function overviewOf(
  sql: Sql,
  sources: Sources,
  serverProblems: readonly string[],
  query: OverviewQuery,
): Promise<Overview> {
  const { fleet, moment } = sources;
  const { nodes, leftOut, impaired } = await findFleetRows(sql, fleet.nodes, moment, query);
  const withOutput = await findOutputs(sql, [
    ...new Set([...fleet.problems, ...fleet.problemsByHandling]),
  ]);
  const isFailing = (one: Health): boolean => one.handling !== null || needsAttention(one);
  const monitors = sources.monitors.filter(isFailing).map(asDown);
  const rules = sources.rules.filter(isFailing);
  const names = monitors.map(({ name }) => name);
  const stored = names.length === 0 ? undefined : await findMonitors(sql, names);
  const listed = [...monitors, ...rules].flatMap(({ keys }) => keys);
  const alerts = await findOtherAlerts(sql, fleet.otherProblems, listed);
  const server = [
    ...(await withoutAlerted(sql, serverProblems)),
    ...(await findDeliveryProblems(sql, await findAlertedChannels(sql))),
  ];
  const ofAgents = impaired.flatMap((node) => attentionOfNode(node, moment.nowMs));
  const covered = await findCoveredNodes(sql, impaired);
  const distinct = ofAgents.filter(
    ({ kind, nodeId }) => kind !== 'collectors-failing' || !covered.has(nodeId),
  );
  const ofNodes = [...distinct, ...fleet.problemsByHandling.map(withOutput).map(attentionOfCheck)];
  const alerted = await findAlerted(sql, [...new Set(ofNodes.map((one) => one.nodeId))], listed);
  const alertOfKeys = (keys: readonly string[]): Pick<Attention, 'alert'> => {
    const alert = alerted.find(({ key }) => keys.includes(key))?.alert;
    return alert ? { alert } : {};
  };
  const ofNode = grouped(alerted, ({ nodeId }) => nodeId);
  const all = [
    ...ofNodes.map((item) => withAlert(item, ofNode.get(item.nodeId) ?? [])),
    ...monitors.map(({ name, title, state, handling, keys }): Attention => {
      const { output: text = '', sinceMs = null } = stored?.get(name)?.status ?? {};
      const shown = { title, text, sinceMs, path: `/monitors/${name}`, ...alertOfKeys(keys) };
      return { ...NO_NODE, kind: 'monitor', state, handling, ...shown };
    }),
    ...rules.map(
      ({ keys, count: _, ...rule }): Attention => ({ ...RULE, ...rule, ...alertOfKeys(keys) }),
    ),
    ...alerts.map(attentionOfAlert),
    ...server.map((text): Attention => ({ ...SERVER, handling: null, text })),
  ].sort(byAttention);
  const { collectorsFailing, counts, agents } = fleet.nodes;
  return {
    ...{ nodes, leftOut, collectorsFailing, counts, agents },
    problems: fleet.problems.map(withOutput).map(({ handling: _, ...problem }) => problem),
    attention:
      query.attention === 'nodes'
        ? nodeAttention(ofAgents, fleet.problems.map(withOutput).map(attentionOfCheck))
        : all.filter(needsAttention),
    handled: all.filter(({ handling }) => handling !== null),
  };
}

/** Keeps handled problems and orders by severity alone. Only a planned outage is omitted. */
function nodeAttention(
  ofAgents: readonly Attention[],
  ofChecks: readonly Attention[],
): Attention[] {
  const isPlannedOutage = ({ kind, handling }: Attention): boolean =>
    handling === 'maintenance' && ['node-down', 'node-stale', 'node-unreporting'].includes(kind);
  return [...ofAgents.filter((one) => !isPlannedOutage(one)), ...ofChecks].sort((one, other) =>
    byAttention({ ...one, handling: null }, { ...other, handling: null }),
  );
}

/** @param alerted the open problems of the item's node */
function withAlert(item: Attention, alerted: readonly Alerted[]): Attention {
  const own = alerted.find(({ kind, check }) =>
    item.check === null
      ? kind === 'node' && item.kind.startsWith('node-')
      : kind === 'check' && check === item.check,
  );
  if (own === undefined) return item;
  return { ...(own.isAgentStopped ? asAgentStopped(item) : item), alert: own.alert };
}

/** The monitors that are not paused. */
async function monitorsOf({ database, clock, deployedMonitors }: SummaryServiceDeps) {
  const deployed = await deployedMonitors.list();
  const all = deployed.length === 0 ? [] : await withStates(database, deployed, clock.wallMs());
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
