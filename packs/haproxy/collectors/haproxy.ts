import {
  type CollectContext,
  defineCollector,
  missingConfiguration,
} from '@/agent/collectors/define-collector';
import { type Finding, problemsFirst } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { exchange } from '@/agent/collectors/network/exchange';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { LIMITED, queryService } from '@/agent/collectors/service/query-service';
import { processesOf } from '@/agent/collectors/service/running-programs';
import { setParameterCommand } from '@/agent/collectors/service/set-parameter-fix';
import { each, fact, gauge, optional } from '@/agent/collectors/shape';
import { HAPROXY } from '../../webserver/servers';
import {
  BACKEND,
  backendMetrics,
  FRONTEND,
  frontendMetrics,
  isDown,
  SERVER,
  serverMetrics,
} from '../proxies';
import { parseShowInfo, type ShowInfo } from '../show-info';
import { parseShowStat, type StatLine } from '../show-stat';

const { watch } = HAPROXY;

/** Source: `show info` and `show stat` on the stats socket. The lowest access level is enough. */
export default defineCollector({
  name: 'haproxy',
  summary: 'HAProxy connections, frontends, backends and servers from the stats socket.',
  intervalMs: 10_000,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    limited: LIMITED,
    version: optional(fact('Server version.')),
    uptime_seconds: optional(gauge('seconds', 'Uptime.')),
    connections: optional(gauge('count', 'Open connections.')),
    connections_max: optional(gauge('count', 'Connection limit (maxconn).')),
    connections_used_percent: optional(
      gauge('percent', 'Open connections as a percentage of the limit.'),
    ),
    connections_per_second: optional(gauge('per-second', 'New connections.')),
    requests_per_second: optional(gauge('per-second', 'HTTP requests of all frontends.')),
    idle_percent: optional(gauge('percent', 'Percentage of time HAProxy was idle.')),
    frontends: optional(each('frontend', FRONTEND)),
    backends: optional(each('backend', BACKEND)),
    servers: optional(each('server', SERVER)),
    backends_down: optional(fact<string[]>('Backends with no available server.')),
    servers_down: optional(fact<string[]>('Servers that are down, such as shop/web-1.')),
    findings: optional(fact<Finding[]>('Each backend and server: name, state and text.')),
    left_out: optional(fact<string[]>('Items not reported individually because of limits.')),
  },
  async collect(context) {
    const { host, parameters, rate } = context;
    const path = parameters.text('socket');
    if (isWithoutSocket(host, path))
      return watch.runsOnHost(host)
        ? watch.withoutMetrics(context, noSocket(path))
        : noSocket(path);
    return queryService(context, {
      watch,
      address: { path },
      permissionFix: `Add the agent user to the group that owns ${path}, or run the agent as root.`,
      ask: async (signal) => {
        const request = 'show info;show stat\n';
        const answer = await exchange({ to: { path }, request, signal, bytesMax: 4_194_304 });
        const [info, stat] = parseAnswer(answer.toString('utf8'), path);
        return { kind: 'data', data: { ...infoMetrics(info, rate), ...statMetrics(stat, rate) } };
      },
    });
  },
});

/** The maximum number of individually reported proxies. */
const PROXIES_MAX = 60;
const SERVERS_MAX = 150;
const NAMES_MAX = 50;
const NAME_LENGTH_MAX = 150;

function isWithoutSocket(host: Host, path: string): boolean {
  return !host.exists(path) && processesOf(host, ['haproxy']).length > 0;
}

function noSocket(path: string) {
  return missingConfiguration(
    `HAProxy is running, but ${path} does not exist`,
    `Add to the global section of /etc/haproxy/haproxy.cfg: stats socket ${path} mode 660 level user. Then run: systemctl reload haproxy. A container must share its socket. If the socket has a different path, run: ${setParameterCommand('haproxy', 'socket', '/…')}`,
  );
}

function parseAnswer(text: string, path: string): [ShowInfo, readonly StatLine[]] {
  const start = text.indexOf('# pxname,');
  const info = parseShowInfo(text.slice(0, Math.max(0, start)));
  const stat = start === -1 ? undefined : parseShowStat(text.slice(start));
  if (info !== undefined && stat !== undefined) return [info, stat];
  throw new ServiceError('broken', `${path} did not return an HAProxy response`);
}

function infoMetrics(info: ShowInfo, rate: CollectContext['rate']) {
  const connections = info.number('CurrConns') ?? 0;
  const max = info.number('Maxconn') ?? 0;
  const speed = (name: string) => {
    const counter = info.number(name);
    return counter === undefined ? undefined : rate(name, counter);
  };
  return {
    available: 1,
    version: info.text('Version')?.slice(0, NAME_LENGTH_MAX),
    uptime_seconds: info.number('Uptime_sec'),
    connections,
    connections_max: max,
    connections_used_percent: max > 0 ? (connections / max) * 100 : undefined,
    connections_per_second: speed('CumConns'),
    requests_per_second: speed('CumReq'),
    idle_percent: info.number('Idle_pct'),
  };
}

function statMetrics(stat: readonly StatLine[], rate: CollectContext['rate']) {
  const of = (kind: StatLine['kind']) => stat.filter((line) => line.kind === kind);
  const [frontends, backends, servers] = [of('frontend'), of('backend'), of('server')];
  return {
    frontends: byName(frontends.slice(0, PROXIES_MAX), (line) => frontendMetrics(line, rate)),
    backends: byName(backends.slice(0, PROXIES_MAX), (line) => backendMetrics(line, rate)),
    servers: byName(servers.slice(0, SERVERS_MAX), (line) => serverMetrics(line, rate)),
    backends_down: backends.filter(isDown).map(nameOf).slice(0, NAMES_MAX),
    servers_down: servers.filter(isDown).map(nameOf).slice(0, NAMES_MAX),
    findings: problemsFirst([...backends, ...servers].map(assess)),
    left_out: [
      ...(frontends.length > PROXIES_MAX ? [`frontends: more than ${PROXIES_MAX}`] : []),
      ...(backends.length > PROXIES_MAX ? [`backends: more than ${PROXIES_MAX}`] : []),
      ...(servers.length > SERVERS_MAX ? [`servers: more than ${SERVERS_MAX}`] : []),
    ],
  };
}

function assess(line: StatLine): Finding {
  const name = nameOf(line);
  // After a reload, a server is "UP 1/3" until its first health check.
  if (!isDown(line))
    return {
      name,
      state: /^MAINT|^UP \d/.test(line.status) ? 'skipped' : 'ok',
      text: `${line.kind} ${name} is up`,
    };
  return line.kind === 'server'
    ? { name, state: 'warning', text: `server ${name} is down` }
    : { name, state: 'critical', text: `no server available for backend ${name}` };
}

function byName<Metrics>(lines: readonly StatLine[], metricsOf: (line: StatLine) => Metrics) {
  return Object.fromEntries(lines.map((line) => [nameOf(line), metricsOf(line)]));
}

function nameOf({ kind, proxy, server }: StatLine): string {
  return (kind === 'server' ? `${proxy}/${server}` : proxy).slice(0, NAME_LENGTH_MAX);
}
