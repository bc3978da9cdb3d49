import ipaddr from 'ipaddr.js';
import { DNS_RECORDS } from '@/common/monitoring/probe-definition';
import type { ExportRow } from './export-row';
import { type KumaContext, kumaHttp } from './kuma-http';
import { durationOf, type MonitorDraft } from './tool-export';

type Fields = Record<string, unknown>;
type Convert = (row: ExportRow, context: KumaContext, draft: MonitorDraft) => Fields;

const DAY_SECONDS = 86_400;
const ATTEMPTS_MAX = 20;
/** Kuma allows one second, so jobs with a varying run time would alert needlessly. */
const GRACE_SECONDS_MIN = 30;
const PING_BYTES = 56;

const PROBES: ReadonlyMap<string, Convert> = new Map([
  ['http', kumaHttp],
  ['keyword', kumaHttp],
  ['json-query', kumaHttp],
  ['port', portOf],
  ['ping', pingOf],
  ['dns', dnsOf],
]);

const ALTERNATIVES: readonly (readonly [RegExp, string])[] = [
  [/^(?:docker|system-service|pm2)$/, 'Install the agent on its host'],
  [/^(?:postgres|mysql|redis|mongodb|rabbitmq)$/, 'The agent on its host detects this service'],
  [/^snmp$/, 'Add it under Devices'],
  [/^(?:real-browser|websocket-upgrade|globalping)$/, 'An HTTP monitor can test its URL'],
  [/^(?:smtp|mqtt|sqlserver|oracledb|grpc-keyword|kafka-producer)$/, 'A TCP monitor can test it'],
];

/** @throws {Error} with the reason, if no OpsBro monitor fails whenever this one does */
export function kumaMonitor(row: ExportRow, context: KumaContext, draft: MonitorDraft): Fields {
  const type = row.text('type');
  const probe = PROBES.get(type);
  if (probe === undefined && type !== 'push') {
    const [, advice] = ALTERNATIVES.find(([types]) => types.test(type)) ?? [];
    throw new Error([`the type ${type} is not supported`, advice].filter(Boolean).join('. '));
  }
  if (row.isOn('upside_down')) throw new Error('upside down mode is not supported');
  if (row.has('description')) draft.notes.push('The description is not carried over.');
  if (row.number('resend_interval') > 0)
    draft.notes.push('Reminders follow the route’s repeat interval, by default 4 hours.');
  if (probe === undefined) return heartbeatOf(row, draft);
  return { ...probe(row, context, draft), ...retriesOf(row, draft) };
}

function retrySeconds(row: ExportRow): number {
  return row.number('retry_interval') || row.number('interval', 60);
}

function retriesOf(row: ExportRow, draft: MonitorDraft): Fields {
  const retries = row.number('maxretries');
  const attempts = Math.min(ATTEMPTS_MAX, retries + 1);
  const limits = [5, DAY_SECONDS] as const;
  const interval = durationOf('interval', row.number('interval', 60), limits, draft);
  if (retries === 0) return { interval, attempts };
  // Fewer retries are spread over the same time.
  const seconds = Math.round((retrySeconds(row) * retries) / (attempts - 1));
  if (attempts <= retries)
    draft.notes.push(`It has ${attempts - 1} retries instead of ${retries}, over the same time.`);
  return {
    interval,
    attempts,
    retry_interval: durationOf('retry interval', seconds, limits, draft),
  };
}

function heartbeatOf(row: ExportRow, draft: MonitorDraft): Fields {
  const retries = row.number('maxretries');
  if (!row.has('push_token')) throw new Error('it has no push token');
  draft.token = row.text('push_token');
  if (retries > 0)
    draft.notes.push('Retries became grace time. A reported failure alerts without retries.');
  const grace = Math.max(GRACE_SECONDS_MIN, retries * retrySeconds(row));
  return {
    type: 'heartbeat',
    period: durationOf('period', row.number('interval', 60), [1, 366 * DAY_SECONDS], draft),
    grace: durationOf('grace time', grace, [0, 7 * DAY_SECONDS], draft),
  };
}

function withPort(host: string, port: number): string {
  return `${host.includes(':') && !host.startsWith('[') ? `[${host}]` : host}:${port}`;
}

function portOf(row: ExportRow, { certificateDays }: KumaContext, { notes }: MonitorDraft): Fields {
  if (!['', 'none'].includes(row.text('expected_tls_alert')))
    throw new Error('an expected TLS alert is not supported');
  const target = withPort(row.text('hostname').trim(), row.number('port'));
  // Kuma tests TLS only together with the expiry notification.
  const security = row.isOn('expiry_notification') ? row.text('smtp_security') : '';
  if (security === 'starttls')
    notes.push('Only the port is tested, not the expiry of its STARTTLS certificate.');
  if (security !== 'secure') return { type: 'tcp', target };
  notes.push('An untrusted certificate now counts as down.');
  return { type: 'tls', target, timeout: '10s', certificate_days: certificateDays };
}

function pingOf(row: ExportRow, _: KumaContext, { notes }: MonitorDraft): Fields {
  if (row.number('packet_size', PING_BYTES) !== PING_BYTES)
    notes.push(`The packet size of ${row.text('packet_size')} bytes is not carried over.`);
  if (row.number('ping_count', 1) > 1) notes.push('The number of packets is not carried over.');
  const target = row
    .text('hostname')
    .trim()
    .replace(/^\[(.*)\]$/, '$1');
  return { type: 'ping', target, timeout: '10s' };
}

function dnsOf(row: ExportRow, _: KumaContext, { notes }: MonitorDraft): Fields {
  const record = row.text('dns_resolve_type') || 'A';
  if (!DNS_RECORDS.some((one) => one === record))
    throw new Error(`${record} records are not supported`);
  const servers = (row.text('dns_resolve_server') || '1.1.1.1').split(/[\s,]+/).filter(Boolean);
  const server = servers.find((one) => ipaddr.isValid(one));
  if (server === undefined)
    throw new Error('its DNS server is a name. Add a DNS monitor with the server’s IP address');
  if (servers.length > 1) notes.push(`Of its DNS servers, only ${server} is queried.`);
  const name = row.text('hostname').trim();
  const port = row.number('port') || 53;
  return {
    type: 'dns',
    target: record === 'PTR' ? reverseName(name) : name,
    record,
    server: port === 53 ? server : withPort(server, port),
    expect: expectedRecord(row.rows('conditions'), record),
  };
}

function reverseName(address: string): string {
  if (!ipaddr.isValid(address)) return address;
  const bytes = ipaddr.parse(address).toByteArray();
  if (bytes.length === 4) return `${bytes.reverse().join('.')}.in-addr.arpa`;
  return `${[...Buffer.from(bytes).toString('hex')].reverse().join('.')}.ip6.arpa`;
}

function expectedRecord(conditions: readonly ExportRow[], record: string): string {
  const [only, other] = conditions;
  if (only === undefined) return '';
  const value = only.text('value');
  if (other !== undefined || only.text('operator') !== 'equals' || value === '' || record === 'CAA')
    throw new Error(
      'only a single "equals" condition is supported, and none for CAA. Add a DNS monitor with the expected records',
    );
  return record === 'TXT' ? `"${value.replace(/["\\]/g, '\\$&')}"` : value;
}
