import { originalNode } from '@/agent/cluster/original-node';
import type { CollectorDetail } from '@/agent/collectors/collector-detail';
import { threadUsage } from '@/agent/platform/threads';
import { treeOfCollected } from '@/agent/replay/collected-tree-json';
import { formatLogLine } from '@/common/node/log-line';
import type { LocalApi } from './local-api';
import type { Route } from './route';

/** Agent status with the paths and field names of the original OpsBro. */
export const ORIGINAL_AGENT_ROUTES: readonly Route[] = [
  { method: 'GET', path: /^\/agent\/info$/, answer: info },
  // While it starts, the agent responds with 503 before routing.
  { method: 'GET', path: /^\/agent\/state$/, answer: () => 'ok' },
  { method: 'GET', path: /^\/agent\/name$/, answer: (api) => api.info().name },
  { method: 'GET', path: /^\/agent\/uuid$/, answer: (api) => api.info().nodeId },
  {
    method: 'GET',
    path: /^\/collectors$/,
    answer: (api) =>
      Object.fromEntries(
        api
          .collectors()
          .map(({ collector }) => [collector, originalCollector(api.collector(collector))]),
      ),
  },
  {
    method: 'GET',
    path: /^\/collectors\/([^/]+)$/,
    answer: (api, name) => originalCollector(api.collector(name)),
  },
  { method: 'GET', path: /^\/packs$/, answer: packsByLevel },
  { method: 'GET', path: /^\/threads$/, answer: threads },
  {
    method: 'GET',
    path: /^\/stop$/,
    answer(api) {
      api.stop();
      return 'OK';
    },
  },
];

function info(api: LocalApi): object {
  const own = api.info();
  const cluster = api.cluster();
  const self = cluster.state === 'on' ? originalNode(api.member(own.nodeId)) : undefined;
  const logs = (level: string) =>
    api
      .logTap()
      .problems()
      .filter((record) => record.level === level)
      .map((record) => formatLogLine(record, false).trimEnd());
  return {
    agent_state: 'ok',
    uuid: own.nodeId,
    name: own.hostname,
    display_name: own.name,
    version: own.version,
    pid: own.pid,
    groups: own.groups,
    zone: cluster.zone,
    is_zone_protected: cluster.isSealed,
    local_addr: self?.addr ?? null,
    public_addr: self?.addr ?? null,
    port: self?.port ?? null,
    logs: { WARNING: logs('warn'), ERROR: logs('error') },
    threads: { nb_threads: threadUsage().length },
    collectors: Object.fromEntries(
      api
        .collectors()
        .map(({ collector: name, state, reason }) => [
          name,
          { name, state: state.toUpperCase(), log: reason },
        ]),
    ),
    monitoring: countBy(
      api
        .checks()
        .filter(({ applies }) => applies)
        .map(({ state }) => state),
    ),
    compliance: countBy(api.compliance().map(({ state }) => state.toUpperCase())),
    generators: countBy(api.generators().map(({ state }) => state.toUpperCase())),
    cpu_consumption: (own.cpuMs / Math.max(1, process.uptime() * 1_000)) * 100,
    memory_consumption: own.rssBytes,
  };
}

function countBy(states: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const state of states) counts[state] = (counts[state] ?? 0) + 1;
  return counts;
}

function originalCollector({ collector, state, reason, data }: CollectorDetail): object {
  return {
    name: collector,
    state: state.toUpperCase(),
    log: reason,
    active: state === 'ok',
    last_check: Math.floor((data?.atMs ?? 0) / 1_000),
    results: data && treeOfCollected(data),
    metrics: data?.samples.map(({ series, value }) => [series.path, value]) ?? [],
  };
}

/** `{level: {name: [manifest, directory]}}` */
function packsByLevel(api: LocalApi): object {
  const levels: Record<string, Record<string, unknown>> = {};
  for (const { name, manifest, directories } of api.packTree().packs) {
    for (const { level, path } of directories.toReversed()) {
      levels[level] = { ...levels[level], [name]: [manifest, path] };
    }
  }
  return levels;
}

function threads(): object {
  const { user, system } = process.cpuUsage();
  return {
    threads: threadUsage().map(({ id, name, userMs, systemMs }) => ({
      name,
      tid: id,
      user_time: userMs / 1_000,
      system_time: systemMs / 1_000,
    })),
    process: { pid: process.pid, user_time: user / 1e6, system_time: system / 1e6 },
    age: process.uptime(),
  };
}
