import type { CollectContext } from '@/agent/collectors/define-collector';
import { gauge, group, optional } from '@/agent/collectors/shape';
import type { StatLine } from './show-stat';

type Rate = CollectContext['rate'];

export const FRONTEND = group({
  sessions: gauge('count', 'Open client sessions.'),
  requests_per_second: optional(gauge('per-second', 'HTTP requests.')),
  sessions_per_second: optional(gauge('per-second', 'New sessions.')),
  received_bytes_per_second: optional(gauge('bytes/s', 'Bytes received from clients.')),
  sent_bytes_per_second: optional(gauge('bytes/s', 'Bytes sent to clients.')),
  errors_per_second: optional(gauge('per-second', 'HTTP 5xx responses.')),
  denied_per_second: optional(gauge('per-second', 'Requests that a rule denied.')),
});

export function frontendMetrics(line: StatLine, rate: Rate) {
  const speed = speedOf(line, rate);
  return {
    sessions: line.number('scur') ?? 0,
    requests_per_second: speed('req_tot'),
    sessions_per_second: speed('stot'),
    received_bytes_per_second: speed('bin'),
    sent_bytes_per_second: speed('bout'),
    errors_per_second: speed('hrsp_5xx'),
    denied_per_second: speed('dreq'),
  };
}

export const BACKEND = group({
  up: gauge('count', 'Set to 1 if at least one server is available, otherwise 0.'),
  servers_up: optional(gauge('count', 'Available servers, including backups.')),
  sessions: gauge('count', 'Open sessions.'),
  queue: gauge('count', 'Queued requests.'),
  requests_per_second: optional(gauge('per-second', 'HTTP requests.')),
  errors_per_second: optional(gauge('per-second', 'HTTP 5xx responses.')),
  failures_per_second: optional(gauge('per-second', 'Connection and response errors.')),
  answer_ms: optional(gauge('ms', 'Mean response time over the last 1,024 requests.')),
});

export function backendMetrics(line: StatLine, rate: Rate) {
  const speed = speedOf(line, rate);
  const { number } = line;
  const failures = sum(number('econ'), number('eresp'));
  return {
    up: line.status.startsWith('UP') ? 1 : 0,
    servers_up: sum(number('act'), number('bck')),
    sessions: number('scur') ?? 0,
    queue: number('qcur') ?? 0,
    requests_per_second: speed('req_tot') ?? speed('stot'),
    errors_per_second: speed('hrsp_5xx'),
    failures_per_second: failures === undefined ? undefined : rate(`${keyOf(line)} !`, failures),
    answer_ms: number('rtime'),
  };
}

export const SERVER = group({
  up: gauge('count', 'Set to 1 if the server is up or has no health check, 0 if it is down.'),
  sessions: gauge('count', 'Open sessions.'),
  queue: gauge('count', 'Requests queued for this server.'),
  failures_per_second: optional(gauge('per-second', 'Failed connection attempts.')),
});

export function serverMetrics(line: StatLine, rate: Rate) {
  return {
    up: isDown(line) ? 0 : 1,
    sessions: line.number('scur') ?? 0,
    queue: line.number('qcur') ?? 0,
    failures_per_second: speedOf(line, rate)('econ'),
  };
}

/** Failed health checks or DNS resolution. Other MAINT and DRAIN states are intentional. */
export function isDown({ status }: StatLine): boolean {
  return status.startsWith('DOWN') || status === 'MAINT (resolution)';
}

function speedOf(line: StatLine, rate: Rate) {
  return (column: string) => {
    const counter = line.number(column);
    return counter === undefined ? undefined : rate(`${keyOf(line)} ${column}`, counter);
  };
}

function keyOf({ proxy, server }: StatLine): string {
  return `${proxy}/${server}`;
}

function sum(left: number | undefined, right: number | undefined): number | undefined {
  return left === undefined && right === undefined ? undefined : (left ?? 0) + (right ?? 0);
}
