import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fileCursor, hasFile } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { followJournal, journalCursor } from '@/agent/collectors/logs/follow-journal';
import { newReading, type OnLine } from '@/agent/collectors/logs/log-reading';
import { exchange } from '@/agent/collectors/network/exchange';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { journalUnitOf, processesOf } from '@/agent/collectors/service/running-programs';
import { steadyMs } from '@/agent/collectors/steady-time';
import { messageOf } from '@/common/base/errors';
import { SERVICE_PROBE_AGENT } from '@/common/monitoring/service-probe';
import { parseShowStat, type StatLine } from '../haproxy/show-stat';
import { AbandonedRequests, routeHistory, routeOf } from './abandoned-requests';
import { caddyBackends, withBackendErrors } from './caddy-backends';
import { caddyEntry } from './caddy-log';
import { recentResponses, withBatch } from './recent-responses';
import { countRequests, isSuccess, type RequestCounts } from './request-rates';
import { APACHE, CADDY, configOf, HAPROXY, NGINX, type WebServer } from './servers';
import { type LogEntry, type StatusReader, statusReader } from './status-reader';
import { unroutedProbes } from './unrouted-probes';

const responseSource = z.object({
  server: z.string(),
  recent: recentResponses,
  problem: z.string(),
  cursor: fileCursor.optional(),
  journal: journalCursor.optional(),
  /** The process's count of writes when its journal was read. */
  writes: z.string().optional(),
  backends: caddyBackends.optional(),
  /** Consecutive lines that match no format. */
  unparsed: z.number().optional(),
  counters: z
    .object({
      requests: z.number(),
      errors: z.number(),
      rejected: z.number().optional(),
      successes: z.number().optional(),
    })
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
const SAMPLE_LINES = 2_000;
const UNPARSED_MAX = 20;

export async function readAccessLogs(
  context: CollectContext,
  server: WebServer,
  before: ResponseSources,
): Promise<ResponseSources> {
  const { host, agent } = context;
  const logs = (await configOf(server, context))?.logs ?? [];
  // The agent's own requests would pass for successful traffic.
  // One server may also receive those that are meant for the other.
  const statusPages = [NGINX, APACHE].flatMap(
    ({ pack }) =>
      /^https?:\/\/[^/]+(\/[^?]+)/.exec(agent.parametersOf(pack)?.text('url') ?? '')?.[1] ?? [],
  );
  const sources: ResponseSources = {};
  for (const path of new Set(logs.map((log) => log.path))) {
    const formats = new Set(logs.filter((log) => log.path === path).map(({ format }) => format));
    const readers = [...formats].flatMap((format) => statusReader(format) ?? []);
    const read =
      server === CADDY
        ? caddyEntry
        : formatReader(readers, [...statusPages, probeMarkOf(formats), 'OPTIONS * ']);
    if (read === undefined || /^\/(?:dev|proc)\//.test(host.readLink(path) ?? path)) continue;
    const known = before[path] ?? { server: server.name, recent: [], problem: '' };
    sources[path] = await readAccessLog(path, known, read, host).catch((error: unknown) => ({
      ...known,
      problem: messageOf(error),
    }));
  }
  const journal = server === CADDY && (await readCaddyJournal(context, before[CADDY_JOURNAL]));
  return journal ? { ...sources, [CADDY_JOURNAL]: journal } : sources;
}

/** Without the user agent, a probe is known only by its request. */
function probeMarkOf(formats: ReadonlySet<string>): string {
  return [...formats].every((format) => /user.agent/i.test(format))
    ? SERVICE_PROBE_AGENT
    : 'HEAD / ';
}

/** @returns `undefined` for a line that matches no format */
type EntryReader = (line: string) => LogEntry | undefined;

function formatReader(
  readers: readonly StatusReader[],
  ownRequests: readonly string[],
): EntryReader | undefined {
  if (readers.length === 0) return undefined;
  return (line) => {
    const status = readers.map((read) => read(line)).find((each) => each !== undefined);
    if (status === undefined) return undefined;
    const route = routeOf(line);
    // nginx rejects the agent's `OPTIONS *`, which not every format shows.
    const isOwn = ownRequests.some((text) => line.includes(text)) || (status === 400 && !route);
    return isOwn ? {} : { status, route };
  };
}

/** Adds the lines of one run to a source. */
function responseCounter(
  known: ResponseSource,
  read: EntryReader,
  atMs: number,
): { onLine: OnLine; counts: RequestCounts; result(): ResponseSource } {
  const batch = { atMs, requests: 0, errors: 0, successes: 0 };
  const counts = { requests: 0, successes: 0 };
  const requests = new AbandonedRequests(known.routes, atMs);
  let { unparsed = 0 } = known;
  const backendErrors = new Set<string>();
  const noteBackend = ({ backendError }: LogEntry = {}): void => {
    if (backendError) backendErrors.add(backendError);
  };
  const count = (status: number | undefined): void => {
    if (status === undefined) return;
    counts.requests += 1;
    counts.successes += Number(isSuccess(status));
  };
  return {
    counts,
    onLine(line) {
      const entry = read(line);
      const { status, route } = entry ?? {};
      unparsed = entry === undefined ? unparsed + 1 : 0;
      noteBackend(entry);
      count(status);
      // The client left before any response.
      if (status === 499) requests.abandoned(route);
      if (status === undefined || status === 499) return true;
      if (status < 500) requests.answered(route);
      batch.requests += 1;
      batch.errors += Number(status >= 500);
      batch.successes = status >= 500 ? 0 : batch.successes + 1;
      return true;
    },
    result: () => ({
      ...known,
      unparsed,
      recent: withBatch(known.recent, batch),
      routes: requests.history,
      ...(backendErrors.size > 0 && {
        backends: withBackendErrors(known.backends, backendErrors, atMs),
      }),
    }),
  };
}

async function readAccessLog(
  path: string,
  known: ResponseSource,
  read: EntryReader,
  host: Host,
): Promise<ResponseSource> {
  const { onLine, counts, result } = responseCounter(known, read, steadyMs(host));
  const reading = newReading();
  const cursor = await followFile(path, known.cursor, {
    onLine,
    reading,
    backlogBytesMax: SAMPLE_BYTES,
  });
  const scale = 1 + reading.skippedBytes / SAMPLE_BYTES;
  countRequests(host, path, {
    requests: counts.requests * scale,
    successes: counts.successes * scale,
  });
  const source = result();
  const isDeleted = known.recent.length > 0 && !hasFile(cursor, path);
  const mismatch =
    (source.unparsed ?? 0) >= UNPARSED_MAX
      ? `${path} does not match its configured log format. Reload ${known.server}.`
      : '';
  const problem = isDeleted ? `${path} was deleted. Reload ${known.server}.` : mismatch;
  return { ...source, cursor, problem };
}

const CADDY_JOURNAL = 'the Caddy journal';

/** Caddy's default output. A stopped server keeps its values. */
async function readCaddyJournal(
  { host, signal }: CollectContext,
  before: ResponseSource | undefined,
): Promise<ResponseSource | undefined> {
  const pid = processesOf(host, ['caddy']).find((each) => journalUnitOf(host, each));
  const unit = pid && journalUnitOf(host, pid);
  if (!unit) return before;
  const known = before ?? { server: CADDY.name, recent: [], problem: '' };
  const counter = responseCounter(known, caddyEntry, steadyMs(host));
  const writes = /^syscw: \d+/m.exec(host.tryText(`/proc/${pid}/io`) ?? '')?.[0];
  if (writes !== undefined && writes === known.writes) {
    countRequests(host, CADDY_JOURNAL, counter.counts);
    return counter.result();
  }
  let lines = 0;
  const onLine: OnLine = (...line) => counter.onLine(...line) && ++lines < SAMPLE_LINES;
  const options = { host, signal, onLine, reading: newReading(), readMs: host.wallMs() };
  try {
    let journal = await followJournal(unit, known.journal, options);
    if (journal.runsBehind > 0) journal = await followJournal(unit, undefined, options);
    countRequests(host, CADDY_JOURNAL, counter.counts);
    return { ...counter.result(), journal, writes, problem: '' };
  } catch (error) {
    return { ...known, problem: messageOf(error) };
  }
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
    sources[name] = backendSource(line, before[name], steadyMs(host));
  }
  let probes = unroutedProbes(host, proxies);
  for (const line of proxies.filter(({ kind }) => kind === 'frontend')) {
    const name = `frontend ${line.proxy}`;
    const { counters, requests, errors, successes } = frontendResponses(line, before[name]);
    countRequests(host, name, { requests, successes });
    const own = Math.min(probes, errors);
    probes -= own;
    const batch = { atMs: steadyMs(host), requests: requests - own, errors: errors - own };
    const recent = withBatch(before[name]?.recent ?? [], {
      ...batch,
      successes: batch.errors > 0 ? 0 : batch.requests,
    });
    sources[name] = { server, counters, problem: '', recent };
  }
  return sources;
}

/** The responses since the previous run. */
function frontendResponses(
  { number }: StatLine,
  known: ResponseSource | undefined,
): RequestCounts & { errors: number; counters: Counters } {
  const counts = [2, 3, 4, 5].map((digit) => number(`hrsp_${digit}xx`) ?? 0);
  const counters = {
    requests: counts.reduce((sum, count) => sum + count),
    errors: counts[3] ?? 0,
    successes: counts[0] ?? 0,
  };
  const { requests, errors } = increase(known?.counters ?? counters, counters);
  const added = counters.successes - (known?.counters?.successes ?? counters.successes);
  return {
    counters,
    requests,
    errors,
    successes: Math.min(requests, added < 0 ? counters.successes : added),
  };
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
function increase(last: Counters, now: Counters): Counters {
  const isReset = now.requests < last.requests || now.errors < last.errors;
  const requests = now.requests - (isReset ? 0 : last.requests);
  const errors = Math.min(requests, now.errors - (isReset ? 0 : last.errors));
  return { requests, errors };
}
