import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { fileCursor, hasFile } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { newReading } from '@/agent/collectors/logs/log-reading';
import { exchange } from '@/agent/collectors/network/exchange';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { messageOf } from '@/common/base/errors';
import { parseShowStat } from '../haproxy/show-stat';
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
  counters: z.object({ requests: z.number(), errors: z.number() }).optional(),
});

/** By access log or HAProxy frontend. */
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
  let { unparsed = 0 } = known;
  const onLine = (line: string): boolean => {
    const status = readers.map((read) => read(line)).find((each) => each !== undefined);
    unparsed = status === undefined ? unparsed + 1 : 0;
    // 499: the client left before any response.
    if (
      status === undefined ||
      status === 499 ||
      line.includes(statusPage ?? '\n') ||
      line.includes('OPTIONS * ')
    )
      return true;
    batch.requests += 1;
    batch.errors += Number(status >= 500);
    batch.successes = status >= 500 ? 0 : batch.successes + 1;
    return true;
  };
  const reading = newReading();
  const cursor = await followFile(path, known.cursor, {
    onLine,
    reading,
    backlogBytesMax: SAMPLE_BYTES,
  });
  const isDeleted = known.recent.length > 0 && !hasFile(cursor, path);
  const mismatch =
    unparsed >= UNPARSED_MAX
      ? `${path} does not match its configured log format. Reload ${known.server}.`
      : '';
  const deletion = `${path} was deleted. Reload ${known.server}.`;
  const problem = reading.problem || (isDeleted ? deletion : mismatch);
  return { ...known, cursor, unparsed, problem, recent: withBatch(known.recent, batch) };
}

/** Without a response, the previous values remain. The haproxy pack reports the cause. */
export async function readFrontends(
  { host, agent, signal }: CollectContext,
  before: ResponseSources,
): Promise<ResponseSources> {
  const server = HAPROXY.name;
  const path = agent.parametersOf(HAPROXY.pack)?.text('socket');
  const request = { request: 'show stat -1 1 -1\n', signal: timeLimit(signal, 3_000) };
  const response = path && (await exchange({ to: { path }, ...request }).catch(() => undefined));
  const frontends = parseShowStat(String(response ?? ''));
  if (frontends === undefined)
    return Object.fromEntries(Object.entries(before).filter(([, each]) => each.server === server));
  const sources: ResponseSources = {};
  for (const { proxy, number } of frontends) {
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

type Counters = NonNullable<ResponseSource['counters']>;

/** A reload resets the counters. */
function increase(last: Counters, now: Counters): Counters & { successes: number } {
  const isReset = now.requests < last.requests || now.errors < last.errors;
  const requests = now.requests - (isReset ? 0 : last.requests);
  const errors = Math.min(requests, now.errors - (isReset ? 0 : last.errors));
  return { requests, errors, successes: errors > 0 ? 0 : requests };
}
