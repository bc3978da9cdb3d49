import { compileMatcher } from '@/common/alerting/engine/matcher';
import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import type { CheckState } from '@/common/base/check-state';
import type { Clock } from '@/common/base/clock';
import { DAY_MS } from '@/common/base/duration';
import type { CheckSpan } from '@/common/monitoring/check-span';
import type { MonitorQuery } from '@/common/monitoring/monitor-input';
import { type MonitorLabel, monitorLabel, targetOf } from '@/common/monitoring/monitor-label';
import {
  MONITOR_FILTERS,
  MONITORS_PER_PAGE,
  type MonitorDetail,
  type MonitorFilter,
  type MonitorOutage,
  type MonitorPage,
  type MonitorRow,
} from '@/common/monitoring/monitor-view';
import { findSilences } from '@/server/alerting/silences/silence-store';
import type { Database } from '@/server/db/database';
import { findUnreachable } from '@/server/fleet/nodes/unreachable-queries';
import type { Actor } from '@/server/platform/actor';
import type { DeployedMonitor, DeployedMonitors } from './deployed-monitors';
import { HISTORY_DAYS, type MonitorHistory, readMonitorHistory } from './monitor-history';
import { monitorSubject } from './monitor-problems';
import type { MonitorSecrets } from './monitor-secrets';
import { findMonitorStates, findOutputs } from './monitor-store';
import { outagesOf } from './outages';
import { needsNode } from './probing-node-queries';

export interface MonitorReaderDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly origin: string;
  readonly deployed: DeployedMonitors;
  readonly monitorSecrets: MonitorSecrets;
}

export interface MonitorReader {
  list(by: Actor): Promise<MonitorRow[]>;
  page(query: MonitorQuery, by: Actor): Promise<MonitorPage>;
  get(name: string, by: Actor): Promise<MonitorDetail>;
  dependingOn(nodeId: string): Promise<MonitorLabel[]>;
}

const OUTAGES_MAX = 100;
const FILTER_OF_STATE: Readonly<Record<CheckState, MonitorFilter>> = {
  ok: 'up',
  warning: 'warning',
  critical: 'down',
  unknown: 'unknown',
  stale: 'unknown',
  pending: 'pending',
};
const TITLE_ORDER = new Intl.Collator('en', { numeric: true });

export function createMonitorReader(deps: MonitorReaderDeps): MonitorReader {
  const { database, clock, deployed, monitorSecrets } = deps;

  async function rowsOf(monitors: readonly DeployedMonitor[], by: Actor): Promise<MonitorRow[]> {
    const histories = await readMonitorHistory(
      database,
      monitors.map(({ name }) => name),
      clock.wallMs(),
    );
    const unreachable = await findUnreachable(database);
    return monitors.map((monitor) => ({
      ...rowOf(deps, monitor, histories.get(monitor.name), by),
      ...reachOf(monitor.name, unreachable),
    }));
  }

  return {
    list: async (by) => rowsOf(await deployed.list(), by),

    async page(query, by) {
      const all = await deployed.list();
      const { matches, counts } = filterMonitors(
        all,
        await findMonitorStates(database, clock.wallMs()),
        query,
      );
      const start = query.page * MONITORS_PER_PAGE;
      return {
        rows: await rowsOf(matches.slice(start, start + MONITORS_PER_PAGE), by),
        names: matches.map(({ name }) => name),
        counts,
        tags: [...new Set(all.flatMap(({ definition }) => definition?.tags ?? []))].sort(
          TITLE_ORDER.compare,
        ),
      };
    },

    async get(name, by) {
      const monitor = await deployed.find(name);
      const { definition } = monitor;
      const history = (await readMonitorHistory(database, [name], clock.wallMs())).get(name);
      return {
        ...rowOf(deps, monitor, history, by),
        ...reachOf(name, await findUnreachable(database)),
        outages: history === undefined ? [] : await recentOutages(deps, name, history),
        storedSecrets:
          definition === null ? [] : await monitorSecrets.storedNames({ name, definition }),
        silences: await activeSilences(deps, name),
      };
    },

    async dependingOn(nodeId) {
      const needs = new Map<string, boolean>();
      const dependent: MonitorLabel[] = [];
      for (const { name, definition } of await deployed.list()) {
        if (definition === null || definition.type === 'heartbeat') continue;
        const key = JSON.stringify([definition.nodes, definition.group, definition.probes]);
        needs.set(key, needs.get(key) ?? (await needsNode(database, definition, nodeId)));
        if (needs.get(key)) dependent.push(monitorLabel(name, definition));
      }
      return dependent;
    },
  };
}

function filterMonitors(
  all: readonly DeployedMonitor[],
  states: ReadonlyMap<string, CheckState>,
  { query, tag, status }: MonitorQuery,
): { matches: DeployedMonitor[]; counts: MonitorPage['counts'] } {
  const words = query.toLowerCase().split(/\s+/);
  const counts = { down: 0, warning: 0, unknown: 0, pending: 0, up: 0, paused: 0 };
  const found = all
    .filter(({ name, definition }) => {
      const text = [
        name,
        definition && [definition.title, definition.type, targetOf(definition), definition.tags],
      ]
        .join(' ')
        .toLowerCase();
      return (
        (tag === '' || definition?.tags.includes(tag)) && words.every((word) => text.includes(word))
      );
    })
    .map((monitor) => ({
      ...monitor,
      title: monitor.definition?.title || monitor.name,
      filter: monitor.definition?.paused
        ? ('paused' as const)
        : FILTER_OF_STATE[states.get(monitor.name) ?? 'pending'],
    }));
  for (const { filter } of found) counts[filter] += 1;
  const matches = found
    .filter(({ filter }) => status === null || filter === status)
    .sort(
      (a, b) =>
        MONITOR_FILTERS.indexOf(a.filter) - MONITOR_FILTERS.indexOf(b.filter) ||
        TITLE_ORDER.compare(a.title, b.title),
    );
  return { matches, counts };
}

function rowOf(
  { clock, origin }: MonitorReaderDeps,
  { name, definition }: DeployedMonitor,
  history: MonitorHistory | undefined,
  { user }: Actor,
): MonitorRow {
  const { status = null, spans = [], availability = [], token } = history ?? {};
  const showsUrl =
    definition?.type === 'heartbeat' && user.role !== 'viewer' && token !== undefined;
  return {
    name,
    title: definition?.title || name,
    definition,
    status,
    spans: spansSince(spans, clock.wallMs() - DAY_MS),
    availability,
    heartbeatUrl: showsUrl ? `${origin}/api/heartbeat/${token}` : null,
  };
}

function reachOf(
  name: string,
  unreachable: ReadonlyMap<string, string>,
): Pick<MonitorRow, 'unreachableBehind'> {
  const unreachableBehind = unreachable.get(monitorSubject(name).key);
  return unreachableBehind === undefined ? {} : { unreachableBehind };
}

async function recentOutages(
  { database, clock }: MonitorReaderDeps,
  name: string,
  { spans, maintenance, status }: MonitorHistory,
): Promise<MonitorOutage[]> {
  const sinceMs = clock.wallMs() - HISTORY_DAYS * DAY_MS;
  const outages = outagesOf(spans, maintenance, status.checkedMs)
    .filter(({ endMs }) => endMs === null || endMs > sinceMs)
    .slice(-OUTAGES_MAX)
    .reverse();
  const outputs = await findOutputs(
    database,
    name,
    outages.map(({ startMs }) => startMs),
  );
  return outages.map((outage) => ({ ...outage, output: outputs.get(outage.startMs) ?? '' }));
}

async function activeSilences(
  { database, clock }: MonitorReaderDeps,
  name: string,
): Promise<MonitorDetail['silences']> {
  const nowMs = clock.wallMs();
  const outage = { ...monitorSubject(name), severity: 'critical', sinceMs: 0, text: '' } as const;
  return (await findSilences(database, nowMs))
    .filter(({ matcher }) => compileMatcher(matcher)(outage, 'critical'))
    .flatMap((silence) => {
      const span = readCalendar(silence).next(nowMs);
      return span === null || span.startMs > nowMs
        ? []
        : [{ id: silence.id, createdBy: silence.createdBy, endMs: span.endMs }];
    });
}

function spansSince(spans: readonly CheckSpan[], sinceMs: number): readonly CheckSpan[] {
  return spans.slice(
    Math.max(
      0,
      spans.findLastIndex(({ fromMs }) => fromMs <= sinceMs),
    ),
  );
}
