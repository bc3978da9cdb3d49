import type { CollectContext } from '@/agent/collectors/define-collector';
import { percentOf } from '@/agent/collectors/percent-of';
import type { ReplicationSource } from '@/agent/collectors/service/replication-sources';
import { COUNTERS, GAUGES, type Readings } from './queries';

type Speeds = { readonly [Key in (typeof COUNTERS)[number] as `${Key}/s`]: number | undefined };
type Gauges = { readonly [Key in (typeof GAUGES)[number]]: number | undefined };

/** Converts readings to collector data, omitting those that this server lacks. */
export function mysqlData({ status, variables, replicas }: Readings, rate: CollectContext['rate']) {
  const number = (key: string) => numberOf(status.get(key) ?? variables.get(key));
  const speed = (key: string) => {
    const value = number(key);
    return value === undefined ? undefined : rate(key, value);
  };
  const speeds = Object.fromEntries(COUNTERS.map((key) => [`${key}/s`, speed(key)])) as Speeds;
  const gauges = Object.fromEntries(GAUGES.map((key) => [key, number(key)])) as Gauges;
  const version = variables.get('version') ?? '';
  const asked = speeds['innodb_buffer_pool_read_requests/s'];
  const fromDisk = speeds['innodb_buffer_pool_reads/s'];
  return {
    product: /mariadb/i.test(version) ? 'MariaDB' : 'MySQL',
    version: version.split('-', 1)[0],
    read_only: isReadOnly(variables),
    max_connections: number('max_connections'),
    innodb_buffer_pool_size: number('innodb_buffer_pool_size'),
    ...gauges,
    ...speeds,
    connections_percent: percentOf(number('threads_connected'), number('max_connections')),
    buffer_pool_hit_percent:
      asked === undefined || fromDisk === undefined
        ? undefined
        : percentOf(Math.max(0, asked - fromDisk), asked),
    ...galeraData(status, variables),
    ...replicaData(replicas ?? []),
  };
}

/** The replication channels and the Galera cluster. */
export function sourcesOf({ status, variables, replicas = [] }: Readings): ReplicationSource[] {
  const sources = replicas.map((row) => ({
    // As in the keys of `channels`.
    name: channelOf(row).toLowerCase(),
    text: `replication channel ${channelOf(row)} from ${sourceOf(row)}`,
    is_running: isRunning(row),
  }));
  const { wsrep_ready: ready } = galeraData(status, variables);
  if (ready !== undefined)
    sources.push({ name: 'Galera', text: 'its Galera cluster', is_running: ready === 1 });
  return sources.map((source) => ({
    ...source,
    own_replicas: numberOf(status.get('slaves_connected')) ?? 0,
    read_only: isReadOnly(variables),
    count: sources.length,
  }));
}

/** MariaDB 12 adds NO_LOCK and NO_LOCK_NO_ADMIN. */
function isReadOnly(variables: Readings['variables']): boolean {
  return (variables.get('read_only') ?? 'OFF') !== 'OFF';
}

/** The cluster size is zero without Galera, but also on a node that was expelled. */
function galeraData(status: Readings['status'], variables: Readings['variables']) {
  const size = numberOf(status.get('wsrep_cluster_size')) ?? 0;
  const hasProvider = !/^(?:none)?$/i.test(variables.get('wsrep_provider') ?? '');
  if (size === 0 && (!hasProvider || variables.get('wsrep_on') === 'OFF')) return {};
  return { wsrep_cluster_size: size, wsrep_ready: Number(status.get('wsrep_ready') === 'ON') };
}

/** Reports each replication source, and the worst values across them. */
function replicaData(replicas: Readonly<Readings['replicas'] & object>) {
  if (replicas.length === 0) return {};
  const [first = {}] = replicas;
  const field = (row: object, name: string) => fieldOf(row, name);
  const lags = replicas.map((row) => numberOf(field(row, 'seconds_behind_source')));
  const known = lags.filter((lag) => lag !== undefined);
  const errorsOf = (row: object) =>
    ['last_io_error', 'last_sql_error'].flatMap((name) => field(row, name) || []);
  const problems = replicas.flatMap(errorsOf);
  const channels = replicas.map((row, at) => {
    const problem = errorsOf(row).join('; ').slice(0, 300) || 'no error reported';
    return [
      channelOf(row),
      { running: Number(isRunning(row)), lag_seconds: lags[at], problem },
    ] as const;
  });
  return {
    channels: Object.fromEntries(channels),
    source: sourceOf(first),
    replica_running: Number(replicas.every(isRunning)),
    replica_problem: problems.length === 0 ? undefined : problems.join('; ').slice(0, 500),
    seconds_behind_master: known.length === 0 ? undefined : Math.max(...known),
  };
}

function isRunning(row: object): boolean {
  return ['replica_io_running', 'replica_sql_running'].every(
    (name) => fieldOf(row, name) === 'Yes',
  );
}

function channelOf(row: object): string {
  return fieldOf(row, 'channel_name') || fieldOf(row, 'connection_name') || 'default';
}

function sourceOf(row: object): string {
  return `${fieldOf(row, 'source_host')}:${fieldOf(row, 'source_port')}`;
}

/** Looks up a field by its current name, falling back to the older slave/master names. */
function fieldOf(row: object, name: string): string | undefined {
  const old = name.replace('replica', 'slave').replace('source', 'master');
  const entry = Object.entries(row).find(([key]) => [name, old].includes(key.toLowerCase()));
  const value: unknown = entry?.[1];
  return value === null || value === undefined ? undefined : String(value);
}

function numberOf(text: string | undefined): number | undefined {
  const value = text === undefined || text === '' ? Number.NaN : Number(text);
  return Number.isFinite(value) ? value : undefined;
}
