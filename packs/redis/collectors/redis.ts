import { z } from 'zod';
import {
  type CollectorParameters,
  defineCollector,
  type MissingConfiguration,
  missingConfiguration,
} from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { exchange } from '@/agent/collectors/network/exchange';
import type { ServiceAddress } from '@/agent/collectors/network/service-address';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { LIMITED, queryService } from '@/agent/collectors/service/query-service';
import {
  REPLICATION_SOURCES,
  replicationSources,
} from '@/agent/collectors/service/replication-sources';
import { processesOf } from '@/agent/collectors/service/running-programs';
import { isRemote, ServiceWatch } from '@/agent/collectors/service/service-presence';
import { setParameterCommand, setSecretFix } from '@/agent/collectors/service/set-parameter-fix';
import { tlsTrustOf } from '@/agent/collectors/service/tls-trust';
import { counter, each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { infoData, sourcesOf } from '../info-data';
import { type ListLength, listLengths, type Send } from '../list-lengths';
import { isProtected, PROTECTED } from '../protected-mode';
import { type Info, parseInfo } from '../protocol/info';
import { commandText, parseReplies, type Reply } from '../protocol/resp';
import { writeProblem } from '../write-refusals';

/**
 * Source: INFO, sent once per run on a new connection. Implementing the protocol takes a few lines,
 * whereas the client library would cost the agent 10 MB.
 */
export default defineCollector({
  name: 'redis',
  summary: 'Redis or Valkey memory, clients, commands, replication and persistence.',
  intervalMs: 10_000,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    limited: LIMITED,
    loopback_only: optional(fact('Reason that it refuses clients on other hosts.')),
    latency_ms: optional(gauge('ms', 'Time to connect and receive the response.')),
    product: optional(fact('Redis or Valkey.')),
    directory: optional(fact('Data directory of a local server whose last save failed.')),
    version: optional(fact('Server version.')),
    role: optional(fact('Role reported by Redis: master or slave.')),
    mode: optional(fact('Server mode: standalone, sentinel or cluster.')),
    maxmemory_policy: optional(fact('Eviction policy when maxmemory is reached.')),
    master: optional(fact("Host and port of the replica's primary.")),
    uptime_in_seconds: optional(counter('seconds', 'Uptime.')),
    connected_clients: optional(gauge('count', 'Connected clients, excluding replicas.')),
    blocked_clients: optional(gauge('count', 'Clients in a blocking call such as BLPOP.')),
    maxclients: optional(gauge('count', 'Maximum concurrent connections.')),
    clients_percent: optional(gauge('percent', 'Percentage of maxclients in use.')),
    used_memory: optional(gauge('bytes', 'Allocated memory.')),
    used_memory_rss: optional(gauge('bytes', 'Resident memory.')),
    used_memory_peak: optional(gauge('bytes', 'Peak allocated memory.')),
    maxmemory: optional(gauge('bytes', 'Memory limit for data. 0 means unlimited.')),
    memory_percent: optional(gauge('percent', 'Percentage of maxmemory in use, if set.')),
    mem_fragmentation_ratio: optional(gauge('ratio', 'Ratio of resident to allocated memory.')),
    total_system_memory: optional(gauge('bytes', 'Total system memory.')),
    keys: optional(gauge('count', 'Keys of all databases.')),
    expires: optional(gauge('count', 'Keys that have a time to live.')),
    databases: optional(each('database', group({ keys: gauge('count', 'Keys of the database.') }))),
    lists: optional(
      fact<ListLength[]>('The 100 longest lists of a standalone primary: name, length.'),
    ),
    'total_commands_processed/s': optional(gauge('per-second', 'Commands run.')),
    'total_connections_received/s': optional(gauge('per-second', 'Connections accepted.')),
    'rejected_connections/s': optional(
      gauge('per-second', 'Connections refused because of maxclients.'),
    ),
    'total_error_replies/s': optional(gauge('per-second', 'Error replies.')),
    'expired_keys/s': optional(gauge('per-second', 'Expired keys.')),
    'evicted_keys/s': optional(gauge('per-second', 'Keys evicted because of maxmemory.')),
    'keyspace_hits/s': optional(gauge('per-second', 'Cache hits.')),
    'keyspace_misses/s': optional(gauge('per-second', 'Cache misses.')),
    hit_percent: optional(gauge('percent', 'Cache hit ratio.')),
    'total_net_input_bytes/s': optional(gauge('bytes/s', 'Bytes received.')),
    'total_net_output_bytes/s': optional(gauge('bytes/s', 'Bytes sent.')),
    cpu_percent: optional(gauge('percent', 'CPU usage as a percentage of one core.')),
    loading: optional(gauge('count', 'Set to 1 while loading data from disk.')),
    rdb_changes_since_last_save: optional(gauge('count', 'Changes since the last snapshot.')),
    rdb_last_save_age_seconds: optional(gauge('seconds', 'Age of the last snapshot.')),
    persistence_ok: optional(
      gauge('count', 'Set to 0 if the last RDB save or AOF write failed, otherwise 1.'),
    ),
    write_problem: optional(fact('Reason that writes are rejected; otherwise empty.')),
    connected_slaves: optional(gauge('count', 'Connected replicas.')),
    replica_lag_bytes: optional(gauge('bytes', 'Lag of the slowest replica.')),
    replication_sources: REPLICATION_SOURCES,
    master_link_up: optional(
      gauge('count', 'Set to 1 if the replica is connected to its primary.'),
    ),
    master_last_io_seconds_ago: optional(
      gauge('seconds', 'Time since the replica last received data from its primary.'),
    ),
  },
  async collect({ host, parameters, memory, rate, signal }) {
    const address = addressOf(host, parameters);
    const login = loginOf(parameters);
    const outcome = await queryService(
      { host, parameters, memory, signal },
      {
        watch,
        address,
        permissionFix: 'Add the agent user to the redis group to give it access to the socket.',
        followsAddress: true,
        async ask(limit, to) {
          const begunMs = host.nowMs();
          const request = `${login}${commandText('INFO')}`;
          const wanted = login === '' ? 1 : 2;
          const isWhole = (answer: Buffer) => isEnd(parseReplies(answer), wanted);
          const answer = await exchange({ to, request, isWhole, signal: limit });
          const reply = parseReplies(answer).at(-1);
          if (reply === undefined || !('text' in reply)) {
            return refused(parseReplies(answer), login !== '', to !== address);
          }
          const latencyMs = host.nowMs() - begunMs;
          const info = parseInfo(reply.text);
          memory.set(PRODUCT, info.has('valkey_version') ? 'Valkey' : 'Redis');
          const data = {
            ...infoData(info, { rate, wallMs: host.wallMs() }),
            replication_sources: replicationSources(memory, 'redis', sourcesOf(info)),
            write_problem: writeProblem(info, { host, memory }),
            ...(parameters.flag('scan_lists') && {
              lists: await listLengths({ host, memory }, info, sender(to, login, limit)),
            }),
            ...(login === '' &&
              (await isProtected(host, to, info, limit)) && { loopback_only: PROTECTED }),
          };
          const directory =
            data.persistence_ok === 0 ? directoryOf(host, address, info) : undefined;
          return {
            kind: 'data',
            data: { available: 1, latency_ms: latencyMs, directory, ...data },
          };
        },
      },
    );
    if (outcome.kind === 'not-eligible') return outcome;
    const runs = (program: string): boolean => processesOf(host, [program]).length > 0;
    // A server that denies access is known only by its process.
    if (
      outcome.kind !== 'data' &&
      !isRemote(address) &&
      runs('valkey-server') &&
      !runs('redis-server')
    )
      memory.set(PRODUCT, 'Valkey');
    const product = memory.get(PRODUCT, z.string());
    if (product === undefined) return outcome;
    if (outcome.kind === 'data') return { kind: 'data', data: { ...outcome.data, product } };
    const facts = outcome.facts && { ...outcome.facts, product };
    return { ...outcome, ...(facts && { facts }) };
  },
});

const LISTS_TIMEOUT_MS = 1_000;
const PRODUCT = 'redis:product';
const PROGRAMS = ['redis-server', 'valkey-server'];

/** The server saves in its working directory. */
function directoryOf(host: Host, address: ServiceAddress, info: Info): string | undefined {
  const pid = info.get('process_id') ?? '';
  const isLocal = !isRemote(address) && processesOf(host, PROGRAMS).includes(pid);
  return isLocal ? host.readLink(`/proc/${pid}/cwd`) : undefined;
}

const watch = new ServiceWatch({
  pack: 'redis',
  name: 'Redis',
  programs: PROGRAMS,
});

function addressOf(host: Host, parameters: CollectorParameters): ServiceAddress {
  const path = parameters.text('socket');
  if (path !== '') return { path };
  const address = { host: parameters.text('host'), port: parameters.whole('port') };
  const tls = tlsTrustOf(host, parameters);
  return tls === undefined ? address : { ...address, tls };
}

function loginOf(parameters: CollectorParameters): string {
  const [user, password] = [parameters.text('user'), parameters.text('password')];
  if (user === '' && password === '') return '';
  return user === '' ? commandText('AUTH', password) : commandText('AUTH', user, password);
}

function sender(to: ServiceAddress, login: string, limit: AbortSignal): Send {
  let signal: AbortSignal | undefined;
  return async (commands) => {
    signal ??= timeLimit(limit, LISTS_TIMEOUT_MS);
    const request = login + commands.map((words) => commandText(...words)).join('');
    const skipped = login === '' ? 0 : 1;
    const isWhole = (answer: Buffer): boolean =>
      isEnd(parseReplies(answer), skipped + commands.length);
    return parseReplies(await exchange({ to, request, isWhole, signal })).slice(skipped);
  };
}

/** Some errors close the connection before the remaining replies. */
function isEnd(replies: readonly Reply[], wanted: number): boolean {
  if (replies.length >= wanted) return true;
  return replies.some((reply) => 'refusal' in reply && /^(?:DENIED|ERR max)/.test(reply.refusal));
}

/** The error codes of a server that rejects every client. */
const OUTAGE = /^(?:ERR max|BUSY|LOADING|MASTERDOWN|CLUSTERDOWN|MISCONF|OOM)/;

/**
 * The first error is the cause of the others.
 * @param lacksLoopback the server listens only on the address that refused
 */
export function refused(
  replies: readonly Reply[],
  hasPassword: boolean,
  lacksLoopback = false,
): MissingConfiguration {
  const first = replies.find((reply) => 'refusal' in reply);
  const refusal = first === undefined || !('refusal' in first) ? '' : first.refusal;
  const message = `Redis denied access: ${refusal.slice(0, 200)}`;
  if (/^DENIED/.test(refusal)) {
    if (lacksLoopback) throw new ServiceError('broken', `it is not on loopback, and ${PROTECTED}`);
    return missingConfiguration(
      message,
      'Bind Redis to an address that the agent can use, or give it a password.',
    );
  }
  if (OUTAGE.test(refusal)) {
    throw new ServiceError('broken', `Redis is rejecting requests: ${refusal.slice(0, 200)}`);
  }
  if (/^NOPERM/.test(refusal)) {
    return missingConfiguration(
      message,
      'Grant the permission in Redis: ACL SETUSER <user> +info.',
    );
  }
  if (/^ERR unknown command .INFO/i.test(refusal)) {
    return missingConfiguration(
      message,
      'Remove rename-command INFO from the Redis configuration.',
    );
  }
  if (/without any password configured/.test(refusal)) {
    return missingConfiguration(
      message,
      `To remove the password, run: ${setParameterCommand('redis', 'password', "''")}`,
    );
  }
  if (/^(?:NOAUTH|WRONGPASS|ERR invalid password)/.test(refusal)) {
    const what = hasPassword ? 'incorrect password' : 'password required';
    return missingConfiguration(`${message} (${what})`, setSecretFix('redis', 'password'));
  }
  throw new Error(message);
}
