import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { each, fact, gauge, group } from '@/agent/collectors/shape';
import { listeningPorts } from '../../linux/sockets/listening';
import { stalledRequests } from '../abandoned-requests';
import { persistentError, refusedPort } from '../caddy-log';
import { totalOf } from '../recent-responses';
import {
  type ResponseSources,
  readAccessLogs,
  readProxies,
  responseSources,
} from '../response-sources';
import { detectedServers, HAPROXY } from '../servers';

const SOURCES_MAX = 200;

/** Sources: the status field of the configured access logs, and HAProxy's counters. */
export default defineCollector({
  name: 'webserver_errors',
  summary: 'Unanswered requests and 5xx responses of the local nginx, Apache, Caddy and HAProxy.',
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
        name: fact('Access log, or HAProxy frontend or backend.'),
        server: fact('Web server.'),
        problem: fact('Reason that the log cannot be read; otherwise empty.'),
        stalled: fact('The requests that clients keep abandoning unanswered; otherwise empty.'),
        unreachable: fact("Caddy's persistent error in connecting to a backend; otherwise empty."),
        requests: gauge('count', 'Recent requests: the last 100, or those since the previous run.'),
        errors: gauge('count', 'Recent requests with a 5xx response.'),
        error_percent: gauge('percent', 'Share of recent requests with a 5xx response.'),
      }),
    ),
  },
  async collect(context) {
    const before = context.memory.get('webserver_errors', responseSources) ?? {};
    await renewRefusals(context.host, before);
    const after: ResponseSources = {};
    for (const server of detectedServers(context))
      Object.assign(
        after,
        await (server === HAPROXY
          ? readProxies(context, before)
          : readAccessLogs(context, server, before)),
      );
    for (const [name, source] of Object.entries(after))
      if (
        before[name]?.hasStalled ||
        stalledRequests(source.routes) ||
        persistentError(source.backendErrors)
      )
        source.hasStalled = true;
    context.memory.set('webserver_errors', after);
    if (Object.keys(after).length === 0)
      return notEligible('no local web server with an access log or stats socket found');
    const rows = Object.entries(after)
      .map(([name, { server, problem, recent, routes, backendErrors }]) => ({
        name,
        server,
        problem,
        stalled: stalledRequests(routes),
        unreachable: persistentError(backendErrors),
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
    const sources = Object.fromEntries(
      listed.map((row) => [
        row.name,
        { ...row, error_percent: (100 * row.errors) / Math.max(1, row.requests) },
      ]),
    );
    return { kind: 'data', data: { source_count: rows.length, sources } };
  },
});

/** A backend that still does not listen would refuse the next request too. */
async function renewRefusals(host: Host, sources: ResponseSources): Promise<void> {
  for (const { backendErrors } of Object.values(sources)) {
    const port = refusedPort(backendErrors);
    if (backendErrors && port !== undefined && !(await listeningPorts(host)).has(port))
      backendErrors.lastMs = host.wallMs();
  }
}
