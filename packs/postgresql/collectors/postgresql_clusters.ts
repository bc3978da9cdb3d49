import {
  type CollectContext,
  defineCollector,
  notEligible,
} from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { isThisMachine } from '@/agent/collectors/network/service-address';
import { LOCK_WAITS, trackLockWaits } from '@/agent/collectors/service/lock-waits';
import { activeErrors } from '@/agent/collectors/service/logged-errors';
import { recallService } from '@/agent/collectors/service/service-memory';
import { fact, optional } from '@/agent/collectors/shape';
import { CLUSTERS, type KnownCluster, recallClusters } from '../cluster-memory';
import {
  awaitsStandby,
  configFileOf,
  fileSettings,
  type LocalCluster,
  localClusters,
  type ServerProcess,
  serverProcesses,
} from '../local-cluster';
import { titleLocks } from '../locks';
import { followLog } from '../server-log';

type ClusterState = {
  name: string;
  standby: boolean;
  write_problem: string;
  reload_problem: string;
};

type CorruptionItem = { name: string; error?: string; repaired?: boolean };

/** Sources: each local server's configuration files, process titles and log. It needs no login. */
export default defineCollector({
  name: 'postgresql_clusters',
  summary: 'Problems of local PostgreSQL servers that are visible without a login.',
  intervalMs: 30_000,
  shape: {
    clusters: fact<ClusterState[]>(
      'Each server with name, standby, write_problem and reload_problem. Problems are empty if there are none.',
    ),
    corruption: fact<CorruptionItem[]>(
      'Each server that has a log file, and its recently logged or repaired objects with name, error and repaired.',
    ),
    standby_problem: optional(
      fact('Streaming standbys that are not connected to their primary; otherwise empty.'),
    ),
    archive_problem: optional(fact('Archivers that make no progress; otherwise empty.')),
    ...LOCK_WAITS,
  },
  async collect(context) {
    const { host, parameters, memory } = context;
    const found = localClusters(host, parameters.text('socket_directory'));
    const before = recallClusters(memory);
    // A restart must not end the check that keeps these alerts open.
    const hasCorruption = Object.values(before).some(
      ({ corrupt }) => activeErrors(corrupt).length > 0,
    );
    if (found.length === 0 && !hasCorruption)
      return notEligible('no running server has a socket in socket_directory');
    const all = await Promise.all(found.map((each) => inspect(context, each, before[each.port])));
    const stopped = Object.entries(before).filter(
      ([port, { configFile }]) =>
        isConfigured(context, port) || (configFile !== undefined && host.exists(configFile)),
    );
    memory.set(
      CLUSTERS,
      Object.fromEntries([...stopped, ...all.map(({ port, known }) => [port, known])]),
    );
    const [locks] = all
      .flatMap((each) => each.locks ?? [])
      .sort((a, b) => b.lock_wait_seconds - a.lock_wait_seconds);
    const data = {
      clusters: all.map(({ state }) => state),
      corruption: all.flatMap(({ state, known }) => corruptionItems(state.name, known)),
      standby_problem: joined(all.map(({ standby }) => standby)),
      archive_problem: joined(all.map(({ archive }) => archive)),
      ...locks,
    };
    return { kind: 'data', data };
  },
});

/** The check keeps the alert of a silent error open. */
function corruptionItems(server: string, { path, corrupt = {} }: KnownCluster): CorruptionItem[] {
  if (path === undefined) return [];
  const objects = Object.entries(corrupt)
    .filter(([, { isActive, isSilent }]) => !(isActive && isSilent))
    .map(([object, { text, isActive }]) => ({
      name: `${server}/${object}`,
      error: text,
      repaired: !isActive,
    }));
  return [{ name: server }, ...objects];
}

/** `undefined` if the feature is used by no server. */
function joined(problems: readonly (string | undefined)[]): string | undefined {
  if (problems.every((problem) => problem === undefined)) return undefined;
  return problems.filter(Boolean).join('; ');
}

function isConfigured({ parameters }: CollectContext, port: string): boolean {
  return isThisMachine(parameters.text('host')) && parameters.whole('port') === Number(port);
}

async function inspect(context: CollectContext, cluster: LocalCluster, before?: KnownCluster) {
  const { host } = context;
  const { port, directory } = cluster;
  const name = `postgresql:${port}`;
  const configFile = configFileOf(host, cluster);
  const others = ['postgresql.auto.conf', 'recovery.conf'].map((file) => `${directory}/${file}`);
  const settings = fileSettings(host, [configFile, ...others]);
  const processes = serverProcesses(host, cluster);
  const titleOf = (kind: RegExp): string | undefined =>
    processes.find(({ title }) => kind.test(title))?.title;
  const { sample, history: waits } = titleLocks(host, processes, before?.waits);
  const archiver = titleOf(/^archiver(?: process)?(?:$| +(?:archiving|failed on|last was) )/);
  const unarchived = archiver && oldestUnarchived(host, cluster);
  const log = await followLog(host, cluster, before);
  const known: KnownCluster = { ...log, directory, configFile, waits, unarchived };
  if (unarchived === undefined) known.archiveError = undefined;
  const needsTitles = processes.length > 0 && usesTitles(context, port, settings);
  known.isFull &&= needsTitles && usesAllConnections(settings, processes);
  const state: ClusterState = {
    name,
    standby: ['standby.signal', 'recovery.conf'].some((file) =>
      host.exists(`${directory}/${file}`),
    ),
    write_problem: known.isFull
      ? 'all its connections are in use, and new clients are rejected'
      : writeProblem(settings, processes),
    reload_problem: log.problem,
  };
  const named = sample && { ...sample, text: `${name}: ${sample.text}` };
  known.hasStreamed = state.standby && expectsStream(settings, before);
  const streams = known.hasStreamed && processes.length > 0;
  return {
    port,
    known,
    state,
    standby: streams ? standbyProblem(name, titleOf(/^wal ?receiver\b/), known) : undefined,
    archive: archiver && archiveProblem(name, archiver, known, before),
    locks: needsTitles ? trackLockWaits(context, `${name}:locks`, named) : undefined,
  };
}

/** A standby that loses `primary_conninfo` goes stale, unless it restores from an archive instead. */
function expectsStream(settings: ReadonlyMap<string, string>, before?: KnownCluster): boolean {
  if (settings.get('primary_conninfo')) return true;
  return before?.hasStreamed === true && !settings.get('restore_command');
}

/** A login shows lock waits exactly. */
function usesTitles(
  context: CollectContext,
  port: string,
  settings: ReadonlyMap<string, string>,
): boolean {
  if (isConfigured(context, port) && recallService(context.memory, 'postgresql')?.hadMetrics)
    return false;
  return !/^(?:of|f|n|0)/i.test(settings.get('update_process_title') ?? '');
}

function usesAllConnections(
  settings: ReadonlyMap<string, string>,
  processes: readonly ServerProcess[],
): boolean {
  const count = (name: string, standard: number): number =>
    Number.parseInt(settings.get(name) ?? `${standard}`, 10);
  const reserved = count('superuser_reserved_connections', 3) + count('reserved_connections', 0);
  const clients = processes.filter(({ title }) =>
    /^(?!walsender ).* (?:\[local\]|\S+\(\d+\)) /.test(title),
  );
  return clients.length >= count('max_connections', 100) - reserved;
}

function writeProblem(
  settings: ReadonlyMap<string, string>,
  processes: readonly ServerProcess[],
): string {
  if (/^(?:on|t|y|1)/i.test(settings.get('default_transaction_read_only') ?? ''))
    return 'default_transaction_read_only is on';
  return settings.get('synchronous_standby_names') && awaitsStandby(processes)
    ? 'commits wait for a synchronous standby, and none is connected'
    : '';
}

/** A receiver has the same title while it connects and until an idle primary sends WAL. */
function standbyProblem(
  name: string,
  receiver: string | undefined,
  { streamError }: KnownCluster,
): string {
  if (receiver !== undefined && (receiver.includes(' streaming ') || !streamError)) return '';
  return `the standby ${name} is not connected to its primary: ${streamError ?? 'no WAL receiver is running'}`;
}

function oldestUnarchived(host: Host, { directory }: LocalCluster): string | undefined {
  const names = host.list(`${directory}/pg_wal/archive_status`);
  return names.flatMap((name) => /^(.+)\.ready$/.exec(name)?.[1] ?? []).sort()[0];
}

/** A backlog that advances is no problem, whereas a command that hangs is one. */
function archiveProblem(
  name: string,
  archiver: string,
  { unarchived, archiveError }: KnownCluster,
  before: KnownCluster | undefined,
): string {
  const hasFailed = archiver.includes(' failed on ');
  if (unarchived === undefined || !(hasFailed || unarchived === before?.unarchived)) return '';
  const cause = hasFailed ? 'archive_command is failing' : 'archive_command hangs or is not set';
  return `${name} cannot archive WAL file ${unarchived} (${archiveError ?? cause})`;
}
