import {
  type CollectorParameters,
  defineCollector,
  missingConfiguration,
} from '@/agent/collectors/define-collector';
import { exchange } from '@/agent/collectors/network/exchange';
import type { ServiceAddress } from '@/agent/collectors/network/service-address';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { LIMITED, queryService } from '@/agent/collectors/service/query-service';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { setSecretFix } from '@/agent/collectors/service/set-parameter-fix';
import { counter, fact, gauge, optional } from '@/agent/collectors/shape';
import { memcachedData, parseStats } from '../memcached-data';

/** Source: `stats` of the text protocol, see protocol.txt of memcached. */
export default defineCollector({
  name: 'memcached',
  summary: 'Memcached memory, connections, hits and evictions.',
  intervalMs: 10_000,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    limited: LIMITED,
    latency_ms: optional(gauge('ms', 'Time to connect and receive the response.')),
    version: optional(fact('Server version.')),
    uptime: optional(counter('seconds', 'Uptime.')),
    curr_connections: optional(gauge('count', 'Open connections.')),
    max_connections: optional(gauge('count', 'Maximum concurrent connections.')),
    connections_percent: optional(
      gauge('percent', 'Open connections as a percentage of the limit.'),
    ),
    'total_connections/s': optional(gauge('per-second', 'Connections accepted.')),
    'listen_disabled_num/s': optional(
      gauge('per-second', 'Times the connection limit was reached.'),
    ),
    curr_items: optional(gauge('count', 'Items in the cache.')),
    bytes: optional(gauge('bytes', 'Memory used by items.')),
    limit_maxbytes: optional(gauge('bytes', 'Memory limit for items.')),
    memory_percent: optional(
      gauge('percent', 'Percentage of the memory limit in use. A full cache is normal.'),
    ),
    'cmd_get/s': optional(gauge('per-second', 'Get requests.')),
    'cmd_set/s': optional(gauge('per-second', 'Set requests.')),
    'get_hits/s': optional(gauge('per-second', 'Cache hits.')),
    'get_misses/s': optional(gauge('per-second', 'Cache misses.')),
    hit_percent: optional(gauge('percent', 'Cache hit ratio.')),
    'evictions/s': optional(gauge('per-second', 'Evicted items.')),
    'evicted_unfetched/s': optional(gauge('per-second', 'Evicted items that were never fetched.')),
    'bytes_read/s': optional(gauge('bytes/s', 'Bytes received.')),
    'bytes_written/s': optional(gauge('bytes/s', 'Bytes sent.')),
    cpu_percent: optional(gauge('percent', 'CPU usage as a percentage of one core.')),
  },
  collect({ host, parameters, memory, rate, signal }) {
    const address = addressOf(parameters);
    const login = loginOf(parameters);
    return queryService(
      { host, parameters, memory, signal },
      {
        watch,
        address,
        permissionFix: 'Give the agent user access to the socket: see memcached option -a.',
        followsAddress: true,
        async ask(limit, to) {
          const begunMs = host.nowMs();
          const request = `${login}stats\r\n`;
          const answer = await exchange({ to, request, isWhole, signal: limit });
          const text = answer.toString('utf8');
          const refusal = REFUSAL.exec(text)?.[0];
          if (refusal !== undefined && /authenticat/.test(refusal)) {
            return missingConfiguration(
              `memcached denied access: ${refusal.slice(0, 200)}`,
              `${setSecretFix('memcached', 'password')} Also set the user parameter.`,
            );
          }
          if (refusal !== undefined && /^SERVER_ERROR|Too many open connections/.test(refusal)) {
            throw new ServiceError(
              'broken',
              `memcached is rejecting requests: ${refusal.slice(0, 200)}`,
            );
          }
          if (refusal !== undefined)
            throw new Error(`memcached returned: ${refusal.slice(0, 200)}`);
          const latencyMs = host.nowMs() - begunMs;
          const data = memcachedData(parseStats(text), rate);
          return { kind: 'data', data: { available: 1, latency_ms: latencyMs, ...data } };
        },
      },
    );
  },
});

const watch = new ServiceWatch({
  pack: 'memcached',
  name: 'memcached',
  programs: ['memcached'],
});

const REFUSAL = /^(?:ERROR|CLIENT_ERROR|SERVER_ERROR).*$/m;

function isWhole(answer: Buffer): boolean {
  const text = answer.toString('latin1');
  return text.endsWith('END\r\n') || (text.endsWith('\r\n') && REFUSAL.test(text));
}

function addressOf(parameters: CollectorParameters): ServiceAddress {
  const path = parameters.text('socket');
  return path === '' ? { host: parameters.text('host'), port: parameters.whole('port') } : { path };
}

/** The text protocol authenticates with an initial `set` of any key. */
function loginOf(parameters: CollectorParameters): string {
  const user = parameters.text('user');
  if (user === '') return '';
  const login = `${user} ${parameters.text('password')}`;
  return `set login 0 0 ${Buffer.byteLength(login)}\r\n${login}\r\n`;
}
