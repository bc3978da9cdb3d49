import {
  type CollectContext,
  defineCollector,
  notEligible,
} from '@/agent/collectors/define-collector';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { stalledRequests } from '../abandoned-requests';
import { assessBackends } from '../caddy-backends';
import { totalOf } from '../recent-responses';
import {
  type ResponseSources,
  readAccessLogs,
  readProxies,
  responseSources,
} from '../response-sources';
import { CADDY, configOf, detectedServers, HAPROXY } from '../servers';
import { currentRates, serverTraffic, successOf } from '../traffic';

const SOURCES_MAX = 200;

type Row = Record<'name' | 'server' | 'problem' | 'stalled' | 'unreachable', string> & {
  silent: boolean;
  requests: number;
  errors: number;
};

/** Sources: the status field of the configured access logs, and HAProxy's counters. */
export default defineCollector({
  name: 'webserver_errors',
  summary:
    'Traffic, unanswered requests and 5xx responses of the local nginx, Apache, Caddy and HAProxy.',
  intervalMs: 10_000,
  timeoutMs: 20_000,
  shape: {
    source_count: gauge(
      'count',
      'Access logs and frontends with traffic. The 200 with the most errors are listed.',
    ),
    sources: each(
      'source',
      group({
        name: fact('Access log, Caddy backend, or HAProxy frontend or backend.'),
        server: fact('Web server.'),
        problem: fact('Reason that the log cannot be read; otherwise empty.'),
        stalled: fact('The requests that clients keep abandoning unanswered; otherwise empty.'),
        unreachable: fact("Caddy's persistent error in connecting to a backend; otherwise empty."),
        silent: fact<boolean>('True if that error has stopped, without evidence of a recovery.'),
        requests: gauge('count', 'Recent requests: the last 100, or those since the previous run.'),
        errors: gauge('count', 'Recent requests with a 5xx response.'),
        error_percent: gauge('percent', 'Share of recent requests with a 5xx response.'),
        successes_per_minute: optional(
          gauge('count', 'Responses with status 1xx, 2xx or 304, averaged over five minutes.'),
        ),
        success_percent: optional(
          gauge('percent', 'Share of those responses, if there were requests.'),
        ),
      }),
    ),
    servers: each(
      'server',
      group({
        name: fact('Web server.'),
        pending_reason: optional(fact('Reason that there is no rate.')),
        requests_per_minute: optional(
          gauge('count', 'Requests other than those of OpsBro, averaged over five minutes.'),
        ),
      }),
    ),
  },
  async collect(context) {
    const before = context.memory.get('webserver_errors', responseSources) ?? {};
    const after: ResponseSources = {};
    for (const server of detectedServers(context))
      Object.assign(
        after,
        await (server === HAPROXY
          ? readProxies(context, before)
          : readAccessLogs(context, server, before)),
      );
    for (const [name, source] of Object.entries(after))
      if (before[name]?.hasStalled || stalledRequests(source.routes)) source.hasStalled = true;
    await updateBackends(context, after);
    context.memory.set('webserver_errors', after);
    if (Object.keys(after).length === 0)
      return notEligible('no local web server with an access log or stats socket found');
    const rows = Object.entries(after)
      .map(([name, { server, problem, recent, routes }]) => ({
        name,
        server,
        problem,
        stalled: stalledRequests(routes),
        unreachable: '',
        silent: false,
        ...totalOf(recent),
      }))
      .filter(
        ({ name, requests, problem }) => requests > 0 || problem !== '' || after[name]?.hasStalled,
      );
    const listed =
      rows.length > SOURCES_MAX
        ? rows
            .toSorted((a, b) => b.stalled.length - a.stalled.length || b.errors - a.errors)
            .slice(0, SOURCES_MAX)
        : rows;
    const backends = backendRows(after);
    const rates = currentRates(context.host, after);
    const sources = Object.fromEntries(
      [...backends, ...listed].slice(0, SOURCES_MAX).map((row) => [
        row.name,
        {
          ...row,
          error_percent: (100 * row.errors) / Math.max(1, row.requests),
          ...successOf(rates.get(row.name)),
        },
      ]),
    );
    const source_count = rows.length + backends.length;
    return { kind: 'data', data: { source_count, sources, servers: serverTraffic(after, rates) } };
  },
});

async function updateBackends(context: CollectContext, sources: ResponseSources): Promise<void> {
  for (const source of Object.values(sources)) {
    if (source.backends === undefined) continue;
    const config = await configOf(CADDY, context);
    source.backends = await assessBackends(context.host, source.backends, config?.upstreams);
  }
}

/** Each backend is an item, so that it neither hides nor ends the alert of another. */
function backendRows(sources: ResponseSources): Row[] {
  return Object.entries(sources).flatMap(([name, { server, backends = {} }]) =>
    Object.entries(backends)
      .filter(([, { state }]) => state !== 'new')
      .map(([address, { state, text }]) => ({
        name: `${name} (${address})`,
        server,
        problem: '',
        stalled: '',
        unreachable: state === 'recovered' ? '' : text,
        silent: state === 'silent',
        requests: 0,
        errors: 0,
      })),
  );
}
