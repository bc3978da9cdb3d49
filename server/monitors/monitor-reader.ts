import { compileMatcher } from '@/common/alerting/engine/matcher';
import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import type { CheckState } from '@/common/base/check-state';
import type { Clock } from '@/common/base/clock';
import { DAY_MS } from '@/common/base/duration';
import type { CheckSpan } from '@/common/monitoring/check-span';
import { monitorWarnings } from '@/common/monitoring/monitor';
import type { MonitorQuery } from '@/common/monitoring/monitor-input';
import { type MonitorLabel, monitorLabel, targetOf } from '@/common/monitoring/monitor-label';
import {
  MONITOR_LABELS,
  MONITORS_PER_PAGE,
  type MonitorDetail,
  type MonitorFilter,
  type MonitorListLabel,
  type MonitorOutage,
  type MonitorPage,
  type MonitorRow,
} from '@/common/monitoring/monitor-view';
import { findSilences } from '@/server/alerting/silences/silence-store';
import type { Database, Sql } from '@/server/db/database';
import { findHandling, findUnreachable } from '@/server/fleet/nodes/handling-queries';
import type { Actor } from '@/server/platform/actor';
import {
  type DeployedMonitor,
  type DeployedMonitors,
  effectiveDefinition,
} from './deployed-monitors';
import { HISTORY_DAYS, type MonitorHistory, readMonitorHistory } from './monitor-history';
import { monitorSubject } from './monitor-problems';
import type { MonitorSecrets } from './monitor-secrets';
import { findMonitorStates, findOutputs } from './monitor-store';
import { outagesOf } from './outages';
import { needsNode } from './probing-node-queries';
import { findRecentProbes } from './recent-probe-store';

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
    const names = monitors.map(({ name }) => name);
    const histories = await readMonitorHistory(database, names, clock.wallMs());
    return monitors.map(await rowReader(deps, histories, by));
  }

  return {
    list: async (by) => rowsOf(await deployed.list(), by),

    async page(query, by) {
      const all = await deployed.list();
      const states = await withStates(database, all, clock.wallMs());
      const { matches, ...counts } = filterMonitors(states, query);
      const start = query.page * MONITORS_PER_PAGE;
      return {
        rows: await rowsOf(matches.slice(start, start + MONITORS_PER_PAGE), by),
        names: matches.map(({ name }) => name),
        ...counts,
        tags: [...new Set(all.flatMap(({ definition }) => definition?.tags ?? []))].sort(
          TITLE_ORDER.compare,
        ),
      };
    },

    async get(name, by) {
      const monitor = await deployed.find(name);
      const { definition } = monitor;
      const histories = await readMonitorHistory(database, [name], clock.wallMs());
      const history = histories.get(name);
      const row = (await rowReader(deps, histories, by))(monitor);
      // A viewer learns nothing about the form of a secret.
      const ofSecrets =
        definition === null || by.user.role === 'viewer'
          ? []
          : await monitorSecrets.warnings({ name, definition });
      return {
        ...row,
        ...(ofSecrets.length > 0 && { warnings: [...(row.warnings ?? []), ...ofSecrets] }),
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

/** Adds each monitor's current state and handling, and the key of its problem. */
export async function withStates(sql: Sql, monitors: readonly DeployedMonitor[], nowMs: number) {
  const [states, handlingOf] = await Promise.all([
    findMonitorStates(sql, nowMs),
    findHandling(sql),
  ]);
  return monitors.map((monitor) => {
    const { name, definition } = monitor;
    const [state, keys] = [states.get(name) ?? 'pending', [monitorSubject(name).key]];
    const handling = definition?.paused ? null : handlingOf(keys, state);
    return { ...monitor, title: definition?.title || name, state, handling, keys };
  });
}

function filterMonitors(
  all: Awaited<ReturnType<typeof withStates>>,
  { query, tag, status, label }: MonitorQuery,
): { matches: DeployedMonitor[] } & Pick<MonitorPage, 'counts' | 'labels'> {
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
    .map((monitor) => {
      const filter = monitor.definition?.paused ? 'paused' : FILTER_OF_STATE[monitor.state];
      return { ...monitor, filter, label: monitor.handling ?? filter } as const;
    });
  const labels: Partial<Record<MonitorListLabel, number>> = {};
  for (const one of found) {
    counts[one.filter] += 1;
    labels[one.label] = (labels[one.label] ?? 0) + 1;
  }
  const matches = found
    .filter((one) => one.filter === (status ?? one.filter) && one.label === (label ?? one.label))
    .sort(
      (a, b) =>
        MONITOR_LABELS.indexOf(a.label) - MONITOR_LABELS.indexOf(b.label) ||
        TITLE_ORDER.compare(a.title, b.title),
    );
  return { matches, counts, labels };
}

async function rowReader(
  { database, clock, origin }: MonitorReaderDeps,
  histories: ReadonlyMap<string, MonitorHistory>,
  { user }: Actor,
): Promise<(monitor: DeployedMonitor) => MonitorRow> {
  const unreachable = await findUnreachable(database);
  const handlingOf = await findHandling(database);
  const probes = await findRecentProbes(database, [...histories.keys()]);
  const urlOf = (token: string | undefined): string | null =>
    user.role === 'viewer' || token === undefined ? null : `${origin}/api/heartbeat/${token}`;
  return ({ name, definition }) => {
    const { status = null, spans = [], availability = [], token } = histories.get(name) ?? {};
    const { key } = monitorSubject(name);
    const unreachableBehind = unreachable.get(key);
    const warnings = definition === null ? [] : monitorWarnings(definition);
    return {
      name,
      title: definition?.title || name,
      definition: effectiveDefinition(definition, histories.get(name)),
      status,
      handling: definition?.paused ? null : handlingOf([key], status?.state ?? 'pending'),
      ...(unreachableBehind !== undefined && { unreachableBehind }),
      ...(warnings.length > 0 && { warnings }),
      spans: spansSince(spans, clock.wallMs() - DAY_MS),
      recentProbes: probes.get(name) ?? [],
      availability,
      heartbeatUrl: definition?.type === 'heartbeat' ? urlOf(token) : null,
    };
  };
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
        : [{ id: silence.id, kind: silence.kind, createdBy: silence.createdBy, endMs: span.endMs }];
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
