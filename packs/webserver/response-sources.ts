import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { fileCursor, hasFile } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { newReading } from '@/agent/collectors/logs/log-reading';
import { exchange } from '@/agent/collectors/network/exchange';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { messageOf } from '@/common/base/errors';
import { parseShowStat, type StatLine } from '../haproxy/show-stat';
import { AbandonedRequests, routeHistory, routeOf } from './abandoned-requests';
import { recentResponses, withBatch } from './recent-responses';
import { configOf, HAPROXY, type WebServer } from './servers';
import { type StatusReader, statusReader } from './status-reader';

const responseSource = z.object({
  server: z.string(),
  recent: recentResponses,
  problem: z.string(),
  cursor: fileCursor.optional(),
  /** Consecutive lines that match no format. */
  unparsed: z.number().optional(),
  counters: z
    .object({ requests: z.number(), errors: z.number(), rejected: z.number().optional() })
    .optional(),
  routes: routeHistory.optional(),
  /** Keeps a source without responses listed, so that its recovery is seen. */
  hasStalled: z.boolean().optional(),
});

/** By access log, or by HAProxy frontend or backend. */
export const responseSources = z.record(z.string(), responseSource);

type ResponseSource = z.output<typeof responseSource>;
export type ResponseSources = z.output<typeof responseSources>;

/** A rate needs only a sample, so a run reads the newest lines of a busy log. */
const SAMPLE_BYTES = 262_144;
const UNPARSED_MAX = 20;

export async function readAccessLogs(
  context: CollectContext,
  server: WebServer,
  before: ResponseSources,
): Promise<ResponseSources> {
  const { host, agent } = context;
  const logs = (await configOf(server, context))?.logs ?? [];
  // The agent's own requests would pass for successful traffic.
  const statusPage = /^https?:\/\/[^/]+(\/[^?]+)/.exec(
    agent.parametersOf(server.pack)?.text('url') ?? '',
  )?.[1];
  const sources: ResponseSources = {};
  for (const path of new Set(logs.map((log) => log.path))) {
    const formats = new Set(logs.filter((log) => log.path === path).map(({ format }) => format));
    const readers = [...formats].flatMap((format) => statusReader(format) ?? []);
    if (readers.length === 0 || /^\/(?:dev|proc)\//.test(host.readLink(path) ?? path)) continue;
    const known = before[path] ?? { server: server.name, recent: [], problem: '' };
    sources[path] = await readAccessLog(path, known, {
      readers,
      statusPage,
      atMs: host.wallMs(),
    }).catch((error: unknown) => ({ ...known, problem: messageOf(error) }));
  }
  return sources;
}

async function readAccessLog(
  path: string,
  known: ResponseSource,
  {
    readers,
    statusPage,
    atMs,
  }: { readers: readonly StatusReader[]; statusPage: string | undefined; atMs: number },
): Promise<ResponseSource> {
  const batch = { atMs, requests: 0, errors: 0, successes: 0 };
  const requests = new AbandonedRequests(known.routes, atMs);
  let { unparsed = 0 } = known;
  const onLine = (line: string): boolean => {
    const status = readers.map((read) => read(line)).find((each) => each !== undefined);
    unparsed = status === undefined ? unparsed + 1 : 0;
    if (status === undefined || line.includes(statusPage ?? '\n') || line.includes('OPTIONS * '))
      return true;
    // The client left before any response.
    if (status === 499) {
      requests.abandoned(routeOf(line));
      return true;
    }
    if (status < 500) requests.answered(routeOf(line));
    batch.requests += 1;
    batch.errors += Number(status >= 500);
    batch.successes = status >= 500 ? 0 : batch.successes + 1;
    return true;
  };
  const cursor = await followFile(path, known.cursor, {
    onLine,
    reading: newReading(),
    backlogBytesMax: SAMPLE_BYTES,
  });
  const isDeleted = known.recent.length > 0 && !hasFile(cursor, path);
  const mismatch =
    unparsed >= UNPARSED_MAX
      ? `${path} does not match its configured log format. Reload ${known.server}.`
      : '';
  const problem = isDeleted ? `${path} was deleted. Reload ${known.server}.` : mismatch;
  const recent = withBatch(known.recent, batch);
  return { ...known, cursor, unparsed, problem, recent, routes: requests.history };
}

/** Without a response, the previous values remain. The haproxy pack reports the cause. */
export async function readProxies(
  { host, agent, signal }: CollectContext,
  before: ResponseSources,
): Promise<ResponseSources> {
  const server = HAPROXY.name;
  const path = agent.parametersOf(HAPROXY.pack)?.text('socket');
  const request = { request: 'show stat -1 3 -1\n', signal: timeLimit(signal, 3_000) };
  const response = path && (await exchange({ to: { path }, ...request }).catch(() => undefined));
  const proxies = parseShowStat(String(response ?? ''));
  if (proxies === undefined)
    return Object.fromEntries(Object.entries(before).filter(([, each]) => each.server === server));
  const sources: ResponseSources = {};
  for (const line of proxies.filter(({ kind }) => kind === 'backend')) {
    const name = `backend ${line.proxy}`;
    sources[name] = backendSource(line, before[name], host.wallMs());
  }
  for (const { proxy, number } of proxies.filter(({ kind }) => kind === 'frontend')) {
    const known = before[`frontend ${proxy}`];
    const counts = [2, 3, 4, 5].map((digit) => number(`hrsp_${digit}xx`) ?? 0);
    const counters = {
      requests: counts.reduce((sum, count) => sum + count),
      errors: counts[3] ?? 0,
    };
    const batch = { atMs: host.wallMs(), ...increase(known?.counters ?? counters, counters) };
    sources[`frontend ${proxy}`] = {
      server,
      counters,
      problem: '',
      recent: withBatch(known?.recent ?? [], batch),
    };
  }
  return sources;
}

/**
 * A frontend counts the 5xx responses, so a backend has only abandoned requests as its errors.
 * HAProxy counts those as 4xx and as client aborts, which also include interrupted downloads.
 */
function backendSource(
  { number }: StatLine,
  known: ResponseSource | undefined,
  atMs: number,
): ResponseSource {
  const [ok = 0, redirects = 0, rejected = 0] = [2, 3, 4].map((digit) => number(`hrsp_${digit}xx`));
  const totals = { requests: ok + redirects + rejected, errors: number('cli_abrt') ?? 0 };
  const counters = { ...totals, rejected };
  const last = known?.counters ?? counters;
  const added = increase(last, counters);
  const abandoned = Math.max(0, Math.min(added.errors, rejected - (last.rejected ?? 0)));
  const requests = new AbandonedRequests(known?.routes, atMs);
  if (abandoned > 0) requests.abandoned(undefined, abandoned);
  if (added.requests > abandoned) requests.answered(undefined, added.requests - abandoned);
  return { server: HAPROXY.name, counters, problem: '', recent: [], routes: requests.history };
}

type Counters = NonNullable<ResponseSource['counters']>;

/** A reload resets the counters. */
function increase(last: Counters, now: Counters): Counters & { successes: number } {
  const isReset = now.requests < last.requests || now.errors < last.errors;
  const requests = now.requests - (isReset ? 0 : last.requests);
  const errors = Math.min(requests, now.errors - (isReset ? 0 : last.errors));
  return { requests, errors, successes: errors > 0 ? 0 : requests };
}
