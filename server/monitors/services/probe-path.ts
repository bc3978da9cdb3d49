import { HOUR_MS, MINUTE_MS } from '@/common/base/duration';
import type { ProbeRequest } from '@/common/base/probe-requests';
import type { ProbeResult } from '@/common/monitoring/probe';
import type { ProbePath, ResponseRun, UsualResponse } from '@/common/monitoring/reachability';
import type { ResponseClass } from '@/common/monitoring/service-probe';

/** A class of response becomes the usual one after this time, and this many results in a row. */
export const LEARNING_MS = 5 * MINUTE_MS;
const LEARNING_RESULTS = 5;
/** Longer than most restarts and reloads. */
const CONFIRM_MS = 25_000;
const SLOW_CONFIRM_MS = 45_000;
const SLOW_FACTOR = 10;
const SLOW_MS_MIN = 2_000;
const LATENCY_WEIGHT = 0.05;

export const RETRY_MS = 10_000;
export const INTERVAL_MS = 30_000;
/** For a path that only gives a second opinion. */
const IDLE_MS = 5 * MINUTE_MS;
/** The default `findtime` of fail2ban, which bans at five denied requests. A member has two ports. */
const DENIED_WINDOW_MS = 10 * MINUTE_MS;
const DENIED_MAX = 2;

const RANKS: Readonly<Record<ResponseClass, number>> = {
  ok: 0,
  redirect: 0,
  denied: 1,
  error: 2,
  none: 3,
  unsafe: 3,
};

export function pathKey({ nodeId, request }: Pick<ProbePath, 'nodeId' | 'request'>): string {
  return `${nodeId} ${request}`;
}

/** Whether its last result differs from the usual one, other than by an improvement. */
export function hasChanged({ last }: ProbePath): boolean {
  return last?.changedMs !== undefined;
}

/** Whether a change has lasted long enough to be no restart or lost packet. */
export function isConfirmed({ last, unknownReason }: ProbePath): boolean {
  if (last?.changedMs === undefined || unknownReason !== undefined) return false;
  if (last.isSlow) return last.checkedMs - last.sinceMs >= SLOW_CONFIRM_MS && last.count >= 4;
  const results = last.response === 'denied' ? 2 : 3;
  const isMixed = last.changedMs < last.sinceMs && last.response !== 'denied';
  return last.checkedMs - last.changedMs >= CONFIRM_MS && (isMixed || last.count >= results);
}

export interface PathResult {
  readonly sent: ProbeRequest;
  readonly result: ProbeResult;
  readonly atMs: number;
}

/** Applies the result of a probe. */
export function afterProbe(before: ProbePath, { sent, result, atMs }: PathResult): ProbePath {
  const { unknownReason: _, ...path } = before;
  if (result.response === undefined) return { ...path, unknownReason: result.output };
  const isWhole = sent === path.request && !result.onlyConnected;
  const response = classOf(path, result.response);
  if (!isWhole && response === 'ok') return afterConnection(path, atMs);
  const last = nextRun(path, { ...result, response }, atMs);
  const deniedMs = response === 'denied' && [...(path.deniedMs ?? []), atMs].slice(-DENIED_MAX);
  return learned({
    ...path,
    last,
    ...(isWhole && { requestedMs: atMs }),
    ...(deniedMs && { deniedMs }),
  });
}

/** A port that has served HTTP is no other program's, so garbage from it is a failure. */
function classOf(path: ProbePath, response: ResponseClass): ResponseClass {
  return response === 'unsafe' && path.usual !== undefined && isHttp(path) ? 'error' : response;
}

/** A connection alone says only that a usual failure may still hold. It confirms no success. */
function afterConnection(path: ProbePath, atMs: number): ProbePath {
  const { last } = path;
  if (last === undefined || hasChanged(path) || RANKS[last.response] === 0) return path;
  return learned({ ...path, last: { ...last, count: last.count + 1, checkedMs: atMs } });
}

function nextRun(
  { usual, last }: ProbePath,
  { response, output, latencyMs }: ProbeResult & { readonly response: ResponseClass },
  atMs: number,
): ResponseRun {
  const isSlow =
    usual?.response === response &&
    (latencyMs ?? 0) > Math.max(SLOW_MS_MIN, SLOW_FACTOR * usual.latencyMs);
  const isSame = last?.response === response && last.isSlow === isSlow && last.sinceMs <= atMs;
  const isChange = isSlow || (usual !== undefined && isWorseOrOther(response, usual));
  return {
    ...{ response, isSlow, output, latencyMs, checkedMs: atMs },
    count: isSame ? last.count + 1 : 1,
    sinceMs: isSame ? last.sinceMs : atMs,
    ...(isChange && { changedMs: Math.min(last?.changedMs ?? atMs, atMs) }),
  };
}

function isWorseOrOther(response: ResponseClass, usual: UsualResponse): boolean {
  if (response === 'unsafe' || response === usual.response) return false;
  return RANKS[response] >= RANKS[usual.response];
}

/** A change is never learned, so an outage does not become usual. */
function learned(path: ProbePath): ProbePath {
  const { usual, last } = path;
  if (last === undefined || last.latencyMs === null || hasChanged(path)) return path;
  const { response, output, latencyMs } = last;
  if (response === 'unsafe') return path;
  if (usual?.response === response) {
    const mean = usual.latencyMs + LATENCY_WEIGHT * (latencyMs - usual.latencyMs);
    return { ...path, usual: { response, output, latencyMs: mean } };
  }
  const isSteady = last.count >= LEARNING_RESULTS && last.checkedMs - last.sinceMs >= LEARNING_MS;
  return isSteady ? { ...path, usual: { response, output, latencyMs } } : path;
}

/** Forgets an unconfirmed change, after a time in which nothing was probed. */
export function afterPause(path: ProbePath): ProbePath {
  if (!hasChanged(path)) return path;
  const { last: _, ...rest } = path;
  return rest;
}

export interface PathContext {
  /** The member's own node, for the same request. */
  readonly local: ProbePath | undefined;
  /** Whether this path is needed to notice a failure, and not only to explain one. */
  readonly isWatching: boolean;
  /** Whether a change of the member awaits confirmation. */
  readonly isUnsure: boolean;
  readonly hasProblem: boolean;
  readonly nowMs: number;
}

/** The time from one probe to the next; Infinity if none may follow. */
export function pauseMsOf(path: ProbePath, context: PathContext): number {
  const { usual, last } = path;
  if (last === undefined) return INTERVAL_MS;
  if (last.response === 'unsafe') return Number.POSITIVE_INFINITY;
  // A firewall may take regular attempts for a port scan.
  if (usual === undefined && last.response === 'none')
    return Math.min(HOUR_MS, Math.max(INTERVAL_MS, last.checkedMs - last.sinceMs));
  if (context.isUnsure) return RETRY_MS;
  const isIdle = usual?.response === last.response && !context.isWatching && !context.hasProblem;
  return isIdle ? IDLE_MS : INTERVAL_MS;
}

/**
 * What to send: the declared request, or only a connection to a web server that denies it or fails.
 * Each such request writes a line to its error log, which fail2ban may count.
 */
export function requestOf(path: ProbePath, { local, nowMs }: PathContext): ProbeRequest {
  const { request, last, requestedMs = 0, deniedMs = [] } = path;
  if (!isHttp(path)) return request;
  const recent = deniedMs.filter((atMs) => Math.abs(nowMs - atMs) < DENIED_WINDOW_MS);
  if (!path.isLocal && recent.length >= DENIED_MAX) return 'tcp';
  if (last === undefined) return request;
  // The clock may have been set back.
  const isDue = Math.abs(nowMs - requestedMs) >= requestPauseMs(path, last, local);
  return isDue ? request : 'tcp';
}

function requestPauseMs(path: ProbePath, last: ResponseRun, local: ProbePath | undefined): number {
  const { response } = last;
  if (response !== 'denied' && response !== 'error') return 0;
  if (path.isLocal) return hasChanged(path) ? 0 : IDLE_MS;
  const seen = local?.last;
  const isAlike = seen?.response === response;
  // The member's own node has seen a change since this request.
  if (!isAlike && (seen?.sinceMs ?? 0) > (path.requestedMs ?? 0)) return 0;
  return hasChanged(path) ? failingPauseMs(last, isAlike) : HOUR_MS;
}

/** @param isAlike the member's own node sees the same, which confirms it without another request */
function failingPauseMs({ response, count }: ResponseRun, isAlike: boolean): number {
  if (response === 'error') return 0;
  // One request remains for the recovery.
  if (isAlike) return DENIED_WINDOW_MS;
  return count === 1 ? CONFIRM_MS : DENIED_WINDOW_MS / DENIED_MAX;
}

export function isHttp({ request }: Pick<ProbePath, 'request'>): boolean {
  return request === 'http' || request === 'https';
}
