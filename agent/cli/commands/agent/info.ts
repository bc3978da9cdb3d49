import { z } from 'zod';
import type { HandlerReport } from '@/agent/alerting/handlers/handler-queue';
import type { AgentInfo } from '@/agent/api/agent-info';
import type { ClusterStatus } from '@/agent/cluster/cluster-api';
import { formatVersion } from '@/common/base/commit';
import { formatAgo, formatDuration } from '@/common/base/duration';
import { CONTAINER_LIMITS } from '@/common/fleet/container-agent';
import { formatLogLine } from '@/common/node/log-line';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { byteText } from '../../format/byte-text';
import { countsText } from '../../format/collector-text';
import { memberCountsText } from '../../format/member-text';
import { jsonOption } from '../../json-option';
import type { Output, Paint } from '../../output';

export default defineCommand({
  path: 'agent info',
  summary: 'Show agent status.',
  options: {
    json: jsonOption,
    showLogs: z.boolean().default(false).describe('Also show recent warnings and errors.'),
  },
  arguments: {},
  async run({ options, agent, out }) {
    const client = await agent();
    const [info, cluster, handlers] = await Promise.all([
      client.info(),
      client.cluster(),
      client.handlers(),
    ]);
    const logs = options.showLogs ? await client.logProblems() : undefined;
    if (options.json) {
      out.json({ ...info, cluster, handlers, logs });
      return 0;
    }
    printInfo(info, { cluster, handlers }, out);
    if (logs !== undefined) out.line(logs.length === 0 ? '\nNo warnings or errors.' : '');
    for (const record of logs ?? []) out.line(formatLogLine(record, out.colors).trimEnd());
    return 0;
  },
});

interface Parts {
  readonly cluster: ClusterStatus;
  readonly handlers: readonly HandlerReport[];
}

function printInfo(info: AgentInfo, { cluster, handlers }: Parts, out: Output): void {
  const nowMs = systemClock.wallMs();
  const upMs = nowMs - info.startedMs;
  const groups = info.groups.length === 0 ? '' : `  in ${info.groups.join(', ')}`;
  const cpuPercent = (info.cpuMs / Math.max(1, upMs)) * 100;
  const lines: readonly (readonly [string, string])[] = [
    ['node', `${out.paint('bold', info.name)}${groups}`],
    ['id', info.nodeId],
    [
      'agent',
      `${formatVersion(info.version, info.commit)}, pid ${info.pid}, up ${formatDuration(upMs)}`,
    ],
    ['cost', `${byteText(info.rssBytes)} of memory, ${cpuPercent.toFixed(2)} % CPU`],
    ...heapLines(info),
    ...crashLines(info, out, nowMs),
    ['data', info.dataDirectory],
    ...(info.isContainerAgent ? [['container', CONTAINER_LIMITS] as const] : []),
    ['server', serverText(info, out, nowMs)],
    ['outbox', outboxText(info, nowMs)],
    ['store', storeText(info, out)],
    ['cluster', clusterText(cluster, out)],
    ['key-values', keyValuesText(info, out)],
    ['alerts', alertsText(info)],
    ['collectors', countsText(info.collectors, out)],
    ['handlers', handlersText(handlers, out)],
  ];
  for (const [title, text] of lines) out.line(`${out.paint('dim', title.padEnd(11))} ${text}`);
}

function heapLines({ heap }: AgentInfo): [string, string][] {
  if (heap === undefined) return [];
  return [['heap', `${byteText(heap.usedBytes)} of at most ${byteText(heap.limitBytes)}`]];
}

function crashLines({ crashes = [] }: AgentInfo, out: Output, nowMs: number): [string, string][] {
  const [latest] = crashes;
  if (latest === undefined) return [];
  const count = out.paint('yellow', `▲ ${crashes.length} in 24 hours`);
  return [['crashes', `${count}; the last was ${formatAgo(latest.atMs, nowMs)}: ${latest.cause}`]];
}

const LINK_MARKS: Record<AgentInfo['uplink']['state'], readonly [Paint, string]> = {
  connected: ['green', '● connected'],
  connecting: ['cyan', '◌ connecting'],
  waiting: ['yellow', '▲ waiting'],
  refused: ['red', '▲ refused'],
  off: ['dim', '○ none'],
};

function serverText({ uplink }: AgentInfo, out: Output, nowMs: number): string {
  const { serverUrl, state, reason, sinceMs, through } = uplink;
  const mark = out.paint(...LINK_MARKS[state]);
  if (serverUrl === null) return `${mark}; standalone`;
  const rejected = uplink.rejection?.hasResponded
    ? `  ${out.paint('red', '▲ reports are rejected')}: ${uplink.rejection.text}`
    : '';
  const why = reason === '' ? rejected : `: ${reason}`;
  const via = through === null ? '' : ` through ${through}`;
  return `${serverUrl}  ${mark}${via} for ${formatDuration(nowMs - sinceMs)}${why}`;
}

function clusterText(cluster: ClusterStatus, out: Output): string {
  const { state, reason, zone, isSealed, address, members } = cluster;
  if (state !== 'on') return `zone ${zone}  ${out.paint('yellow', `▲ ${state}`)}: ${reason}`;
  const key = isSealed ? 'encrypted' : 'unencrypted';
  return `zone ${zone} at ${address}, ${key}  ${memberCountsText(members, out)}`;
}

function keyValuesText({ kv: { keys, sizeBytes, refused } }: AgentInfo, out: Output): string {
  const reasons = Object.entries(refused).filter(([, count]) => count > 0);
  const text = reasons.map(([reason, count]) => `${count} ${reason}`).join(', ');
  const wrong = text === '' ? '' : `  ${out.paint('yellow', '▲ rejected from peers')}: ${text}`;
  return `${keys} ${keys === 1 ? 'key' : 'keys'}, ${byteText(sizeBytes)}${wrong}`;
}

function handlersText(handlers: readonly HandlerReport[], out: Output): string {
  const wrong = handlers.filter(({ state }) => state === 'error' || state === 'broken');
  if (wrong.length === 0) return `${handlers.length} loaded, no errors`;
  return out.paint('red', `▲ ${wrong.map(({ id, text }) => `${id}: ${text}`).join('; ')}`);
}

function alertsText({ alerts: { by, member, channels } }: AgentInfo): string {
  if (by === 'server') return 'sent by the server';
  if (by === 'member') return `sent by ${member} (fallback)`;
  if (by === 'self') return `sent by this agent (channels: ${channels})`;
  return 'not sent: no agent in the zone has channels, see alerts.channels in agent.yaml';
}

function outboxText({ uplink }: AgentInfo, nowMs: number): string {
  const { reports, bytes, oldestMs, droppedSamples } = uplink.outbox;
  const oldest = oldestMs === null ? '' : `, oldest from ${formatAgo(oldestMs, nowMs)}`;
  const lost = droppedSamples === 0 ? '' : `; ${droppedSamples} samples dropped`;
  return `${reports} ${reports === 1 ? 'report' : 'reports'}, ${byteText(bytes)}${oldest}${lost}`;
}

function storeText({ store }: AgentInfo, out: Output): string {
  if (store === null) return 'none; see store.enabled in agent.yaml, and the log';
  const { series, bytes, refusedSeries, lostSamples, fault } = store;
  const refused = refusedSeries === 0 ? '' : `; ${refusedSeries} more rejected (limit reached)`;
  const lost = lostSamples === 0 ? '' : `; ${lostSamples} samples dropped`;
  const wrong = fault === null ? '' : `  ${out.paint('red', '▲ disk write failed')}: ${fault}`;
  return `${series} series, ${byteText(bytes)}${refused}${lost}${wrong}`;
}
