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
import { NGINX } from '../../webserver/servers';
import { parseStubStatus, type StubStatus } from '../stub-status';
import { prepareNginxReload } from '../verify-reload';

/** Source: the ngx_http_stub_status_module page. Each poll counts as one request. */
export default defineCollector({
  name: 'nginx',
  summary: 'Nginx requests and connections from stub_status.',
  intervalMs: 10_000,
  prepareReload: prepareNginxReload,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    reason_code: optional(fact('Set to timeout if the status page did not respond in time.')),
    limited: LIMITED,
    version: optional(fact('Server version, unless hidden by server_tokens off.')),
    latency_ms: optional(gauge('ms', 'Status page response time.')),
    connections: optional(
      group({
        active: gauge('count', 'Client connections, including idle ones.'),
        reading: gauge('count', 'Connections reading a request.'),
        writing: gauge('count', 'Connections writing a response.'),
        waiting: gauge('count', 'Idle keep-alive connections.'),
      }),
    ),
    accepted: optional(counter('count', 'Connections accepted since nginx was started.')),
    dropped: optional(
      counter(
        'count',
        'Total dropped connections, usually because of the worker_connections limit.',
      ),
    ),
    requests: optional(counter('count', 'Requests since nginx was started.')),
    accepted_per_second: optional(gauge('per-second', 'Connections accepted.')),
    dropped_per_second: optional(gauge('per-second', 'Dropped connections.')),
    requests_per_second: optional(gauge('per-second', 'Requests.')),
  },
  async collect(context) {
    const { url, address } = readServiceUrl(context.parameters.text('url'), 'nginx.url');
    return queryStatusPage(context, NGINX, {
      address,
      ask: async (signal) => {
        const beganMs = context.host.nowMs();
        const { status, headers, text } = await fetchText({ url, signal, bytesMax: 65_536 });
        const stub = status === 200 ? parseStubStatus(text) : undefined;
        if (stub === undefined) return noStatusPage(url, status);
        const [, version] = /^nginx\/(\S{1,100})/.exec(String(headers.server)) ?? [];
        const latency_ms = context.host.nowMs() - beganMs;
        return { kind: 'data', data: { version, latency_ms, ...metricsOf(stub, context.rate) } };
      },
    });
  },
});

function metricsOf(
  { accepted, handled, requests, ...connections }: StubStatus,
  rate: CollectContext['rate'],
) {
  const { active, reading, writing, waiting } = connections;
  const dropped = Math.max(0, accepted - handled);
  return {
    available: 1,
    connections: { active, reading, writing, waiting },
    accepted,
    dropped,
    requests,
    accepted_per_second: rate('accepted', accepted),
    dropped_per_second: rate('dropped', dropped),
    requests_per_second: rate('requests', requests),
  };
}

const ELSEWHERE = `If the status page has a different URL, run: ${setParameterCommand('nginx', 'url', 'http://…')}`;

function noStatusPage(url: string, status: number) {
  const { pathname } = new URL(url);
  return missingConfiguration(
    `nginx returned ${status === 200 ? 'another page' : status} for ${url} instead of stub_status`,
    `Add to the matching server block (Debian: /etc/nginx/sites-available/default): location = ${pathname} { stub_status; access_log off; allow 127.0.0.1; allow ::1; deny all; } Then run: nginx -t && systemctl reload nginx. ${ELSEWHERE}`,
  );
}
