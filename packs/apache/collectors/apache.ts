import {
  type CollectContext,
  defineCollector,
  missingConfiguration,
} from '@/agent/collectors/define-collector';
import { fetchText } from '@/agent/collectors/network/fetch-text';
import { readServiceUrl } from '@/agent/collectors/network/service-url';
import { LIMITED } from '@/agent/collectors/service/query-service';
import { setParameterCommand } from '@/agent/collectors/service/set-parameter-fix';
import { counter, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { queryStatusPage } from '../../webserver/query-status-page';
import { APACHE } from '../../webserver/servers';
import { parseServerStatus, type ServerStatus } from '../server-status';

/** Source: the mod_status page. Each poll counts as one request. */
export default defineCollector({
  name: 'apache',
  summary: 'Apache requests and workers from mod_status.',
  intervalMs: 10_000,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    reason_code: optional(fact('Set to timeout if the status page did not respond in time.')),
    limited: LIMITED,
    version: optional(fact('Server version.')),
    mpm: optional(fact('Multi-processing module: event, worker or prefork.')),
    latency_ms: optional(gauge('ms', 'Status page response time.')),
    uptime_seconds: optional(gauge('seconds', 'Uptime.')),
    busy_workers: optional(gauge('count', 'Busy workers.')),
    idle_workers: optional(gauge('count', 'Idle workers.')),
    workers: optional(
      group({
        starting: gauge('count', 'Workers starting up.'),
        reading: gauge('count', 'Workers reading a request.'),
        writing: gauge('count', 'Workers sending a response.'),
        keeping_alive: gauge('count', 'Workers in keep-alive.'),
        looking_up: gauge('count', 'Workers doing a DNS lookup.'),
        closing: gauge('count', 'Workers closing a connection.'),
        logging: gauge('count', 'Workers writing logs.'),
        finishing: gauge('count', 'Workers finishing gracefully.'),
        cleaning_up: gauge('count', 'Workers in idle cleanup.'),
      }),
    ),
    connections: optional(gauge('count', 'Connections open, with and without a worker.')),
    requests: optional(counter('count', 'Requests since Apache was started.')),
    requests_per_second: optional(gauge('per-second', 'Requests.')),
    sent_bytes_per_second: optional(gauge('bytes/s', 'Bytes sent to clients.')),
  },
  async collect(context) {
    const { url, address } = readServiceUrl(context.parameters.text('url'), 'apache.url');
    return queryStatusPage(context, APACHE, {
      address,
      ask: async (signal) => {
        const beganMs = context.host.nowMs();
        const { status, text } = await fetchText({ url, signal, bytesMax: 262_144 });
        const page = status === 200 ? parseServerStatus(text) : undefined;
        if (page === undefined) return noStatusPage(url, status);
        const latency_ms = context.host.nowMs() - beganMs;
        return { kind: 'data', data: { latency_ms, ...metricsOf(page, context.rate) } };
      },
    });
  },
});

function metricsOf(page: ServerStatus, rate: CollectContext['rate']) {
  const { version, mpm, connections, requests, sentKib, workers } = page;
  return {
    available: 1,
    version,
    mpm,
    connections,
    requests,
    workers,
    uptime_seconds: page.uptimeSeconds,
    busy_workers: page.busyWorkers,
    idle_workers: page.idleWorkers,
    requests_per_second: requests === undefined ? undefined : rate('requests', requests),
    sent_bytes_per_second: sentKib === undefined ? undefined : rate('sent', sentKib * 1_024),
  };
}

const ELSEWHERE = `If the status page has a different URL, run: ${setParameterCommand('apache', 'url', 'http://…?auto')}`;

function noStatusPage(url: string, status: number) {
  const { pathname } = new URL(url);
  return missingConfiguration(
    `Apache returned ${status === 200 ? 'another page' : status} for ${url} instead of server-status`,
    `Enable mod_status: a2enmod status && systemctl reload apache2. If it is already enabled, the site is hiding it. Add to /etc/apache2/mods-available/status.conf: <Location ${pathname}> SetHandler server-status, Require local </Location>, each on its own line. ${ELSEWHERE}`,
  );
}
