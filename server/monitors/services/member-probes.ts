import { MINUTE_MS } from '@/common/base/duration';
import type { ProbePath, Reachability } from '@/common/monitoring/reachability';
import type { ServiceProbe } from '@/common/monitoring/service-probe';
import { canProbe, choosePaths, type PathCandidates } from './choose-paths';
import { evaluateReachability } from './evaluate-reachability';
import {
  afterPause,
  afterProbe,
  hasChanged,
  INTERVAL_MS,
  isConfirmed,
  type PathContext,
  type PathResult,
  pathKey,
  pauseMsOf,
  RETRY_MS,
  requestOf,
} from './probe-path';
import type { FleetNode, ProbedMember } from './probed-fleet-queries';

/** A member is gone when its node has reported without it for this long. */
const ABSENT_MS = 5 * MINUTE_MS;
/** Keeps the stored latency and times current. */
const SAVE_MS = 10 * MINUTE_MS;
/** For a node that could not run its first probe, such as one that refuses server requests. */
const AVOID_MS = 30 * MINUTE_MS;

export interface DueProbe {
  readonly node: FleetNode;
  readonly probe: ServiceProbe;
  /** Sends nothing, because the member does not listen there. */
  readonly isClosed: boolean;
  readonly key: string;
}

/** Schedules and evaluates the probes of one member. It has no I/O. */
export class MemberProbes {
  #status: Reachability;
  #fleet: Pick<PathCandidates, 'member' | 'nodes'> | undefined;
  #absentMs: number | undefined;
  /** By path, the tick of its last probe. Infinity while that runs. */
  readonly #ticks = new Map<string, number>();
  /** By node, until when others are chosen first. */
  readonly #avoided = new Map<string, number>();
  #saved: { readonly summary: string; readonly atMs: number };

  constructor(status: Reachability, nowMs: number) {
    this.#status = paused(status);
    this.#saved = { summary: summaryOf(status), atMs: nowMs };
  }

  get status(): Reachability {
    return this.#status;
  }

  /** Whether a change awaits its confirmation, which needs current data about the node. */
  get isUnsure(): boolean {
    const { paths, problem, isPaused } = this.#status;
    if (isPaused) return false;
    return paths.some((path) => {
      const isListed = problem?.paths.includes(pathKey(path)) ?? false;
      const { last } = path;
      if (last?.changedMs === undefined) return isListed && !problem?.isRelapse;
      return !isListed && last.checkedMs - last.changedMs < MINUTE_MS + RETRY_MS;
    });
  }

  /** A member that does not serve is not probed: its own checks report that. */
  update(member: ProbedMember, candidates: PathCandidates, nowMs: number): void {
    const { service, checks, health, isDraining, probes } = member;
    this.#absentMs = undefined;
    this.#fleet = candidates;
    const status = { ...this.#status, service, checks };
    for (const [id, untilMs] of this.#avoided) if (untilMs <= nowMs) this.#avoided.delete(id);
    for (const { nodeId, last, unknownReason } of status.paths)
      if (last === undefined && unknownReason !== undefined)
        this.#avoided.set(nodeId, nowMs + AVOID_MS);
      else this.#avoided.delete(nodeId);
    this.#status =
      candidates.member.isLive && health === 'passing' && !isDraining
        ? {
            ...status,
            isPaused: false,
            paths: choosePaths(status, probes, candidates, this.#avoided),
          }
        : paused(status);
  }

  /** Call while its node does not report the role. @returns whether it is gone for good */
  miss(node: FleetNode | undefined, nowMs: number): boolean {
    this.#status = paused(this.#status);
    this.#absentMs = node?.isLive ? (this.#absentMs ?? nowMs) : undefined;
    return node === undefined || nowMs - (this.#absentMs ?? nowMs) >= ABSENT_MS;
  }

  /**
   * Starts the probes that are due. Each node probes on its own ticks, so that its probes share a
   * request.
   */
  start(tickOf: (nodeId: string) => number, nowMs: number): DueProbe[] {
    if (this.#status.isPaused) return [];
    return this.#status.paths.flatMap((path) => {
      const [key, tick] = [pathKey(path), tickOf(path.nodeId)];
      const node = this.#fleet?.nodes.get(path.nodeId);
      const lastTick = this.#ticks.get(key) ?? Number.NEGATIVE_INFINITY;
      if (node === undefined || lastTick >= tick) return [];
      const context = this.#contextOf(path, nowMs);
      if (!isDue(pauseMsOf(path, context), lastTick, tick)) return [];
      this.#ticks.set(key, Number.POSITIVE_INFINITY);
      const { address, port, isClosed = false } = path;
      const probe = { type: 'service', request: requestOf(path, context), address, port } as const;
      return { node, probe, isClosed, key };
    });
  }

  finish(key: string, tick: number, result: PathResult): void {
    this.#ticks.set(key, tick);
    const { paths, isPaused } = this.#status;
    // An unsafe request must not be repeated, whatever the member's health.
    if (isPaused && result.result.response !== 'unsafe') return;
    const next = paths.map((path) => (pathKey(path) === key ? afterProbe(path, result) : path));
    this.#status = { ...this.#status, paths: next };
  }

  /** @returns whether the status must be stored */
  evaluate(nowMs: number): boolean {
    const { problem: _, recovery: __, ...rest } = this.#status;
    const node = this.#fleet?.member;
    if (node !== undefined && !rest.isPaused) {
      const member = {
        service: rest.service,
        nodeName: node.name,
        lastReportMs: node.lastReportMs,
      };
      this.#status = { ...rest, ...evaluateReachability(this.#status, member, nowMs) };
    }
    const summary = summaryOf(this.#status);
    if (summary === this.#saved.summary && Math.abs(nowMs - this.#saved.atMs) < SAVE_MS)
      return false;
    this.#saved = { summary, atMs: nowMs };
    return true;
  }

  #contextOf(path: ProbePath, nowMs: number): PathContext {
    const { paths, problem } = this.#status;
    const alike = paths.filter(({ request }) => request === path.request);
    const isProbing = ({ usual, last, nodeId, unknownReason }: ProbePath): boolean => {
      if (last?.response === 'unsafe') return false;
      const node = this.#fleet?.nodes.get(nodeId);
      return usual !== undefined && unknownReason === undefined && !!node && canProbe(node);
    };
    const remote = alike.filter((one) => !one.isLocal && isProbing(one));
    const responding = remote.filter(({ usual }) =>
      ['ok', 'redirect'].includes(usual?.response ?? ''),
    );
    const first = responding.find(({ isClient }) => isClient) ?? responding[0];
    return {
      local: alike.find(({ isLocal }) => isLocal),
      isWatching: path.isClient || first === undefined || first === path,
      isUnsure: this.isUnsure,
      hasProblem: problem !== undefined,
      nowMs,
    };
  }
}

/** Probes at the usual interval or longer fall on every third tick of their node. */
function isDue(pauseMs: number, lastTick: number, tick: number): boolean {
  if (pauseMs === Number.POSITIVE_INFINITY) return false;
  if (pauseMs < INTERVAL_MS || lastTick === Number.NEGATIVE_INFINITY) return true;
  const step = INTERVAL_MS / RETRY_MS;
  return Math.floor(tick / step) - Math.floor(lastTick / step) >= Math.round(pauseMs / INTERVAL_MS);
}

/** What was seen before a pause confirms nothing after it. */
function paused(status: Reachability): Reachability {
  const isListed = (path: ProbePath): boolean =>
    status.problem?.paths.includes(pathKey(path)) ?? false;
  const paths = status.paths.map((path) => (isListed(path) ? path : afterPause(path)));
  return { ...status, paths, isPaused: true };
}

/** Everything in a status that alerts, pages or a restart depend on. */
function summaryOf({ service, checks, isPaused, paths, problem }: Reachability): string {
  const results = paths.map((path) => {
    const { usual, last, ...rest } = path;
    const place = { ...rest, requestedMs: 0 };
    return [
      place,
      usual?.response,
      last?.response,
      last?.output,
      hasChanged(path),
      isConfirmed(path),
    ];
  });
  return JSON.stringify([service, checks, isPaused, problem, results]);
}
