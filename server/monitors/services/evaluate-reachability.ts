import { MINUTE_MS } from '@/common/base/duration';
import { grouped } from '@/common/base/grouped';
import { targetText } from '@/common/fleet/service-members';
import type {
  ProbePath,
  Reachability,
  ReachabilityProblem,
} from '@/common/monitoring/reachability';
import { hasChanged, isConfirmed, isHttp, LEARNING_MS, pathKey } from './probe-path';

/** A recovery needs this time without a change, or longer after a relapse. */
const RECOVERY_MS = 15_000;
const RELAPSE_RECOVERY_MS = 10 * MINUTE_MS;
const RELAPSE_MS = 30 * MINUTE_MS;
/** A report this long after a change shows that the node itself is up. */
const NODE_PROOF_MS = 15_000;

export interface EvaluatedMember {
  readonly service: string;
  readonly nodeName: string;
  readonly lastReportMs: number;
}

type Evaluation = Pick<Reachability, 'paths' | 'problem' | 'recovery'>;

/** Opens, updates or ends a member's problem from the last results of its paths. */
export function evaluateReachability(
  status: Evaluation,
  member: EvaluatedMember,
  nowMs: number,
): Evaluation {
  const { paths, problem, recovery } = status;
  const failing = paths.filter((path) => isFailing(path, problem) && isRelevant(path, paths));
  const isNew = (path: ProbePath): boolean =>
    isConfirmed(path) && member.lastReportMs >= (path.last?.changedMs ?? 0) + NODE_PROOF_MS;
  if (problem === undefined) {
    if (!failing.some(isNew))
      return { ...status, paths: paths.map((path) => relearned(path, paths)) };
    const isRelapse = recovery !== undefined && Math.abs(nowMs - recovery.atMs) < RELAPSE_MS;
    const sinceMs = Math.min(...failing.map(({ last }) => last?.changedMs ?? nowMs));
    return { paths, problem: { ...describe(failing, paths, member), sinceMs, isRelapse } };
  }
  const recovering = paths.filter(
    (path) => problem.paths.includes(pathKey(path)) && !hasChanged(path),
  );
  if (failing.length > 0) {
    // The paths of one fault recover one after another, which is no new diagnosis.
    if (recovering.some((path) => !hasRecovered(path, problem))) return status;
    if (failing.some(isInTransition)) return status;
    return { paths, problem: { ...problem, ...describe(failing, paths, member) } };
  }
  if (!recovering.every((path) => hasRecovered(path, problem)))
    return { paths, problem: awaitingRecovery(problem) };
  if (recovering.length === 0) return { paths };
  const text = `${member.service} responds as usual again, from ${namesOf(recovering)}`;
  return { paths, recovery: { atMs: nowMs, text } };
}

function awaitingRecovery(problem: ReachabilityProblem): ReachabilityProblem {
  if (!problem.isRelapse) return problem;
  const text = `${problem.title}. It responds as usual again. Because it had failed shortly before, the alert ends once that has lasted ten minutes.`;
  return { ...problem, text };
}

/** Once there is a problem, its paths fail until they respond as usual. */
function isFailing(path: ProbePath, problem: ReachabilityProblem | undefined): boolean {
  if (!hasChanged(path)) return false;
  return problem === undefined || problem.paths.includes(pathKey(path)) || isConfirmed(path);
}

/** It has just begun to fail in another way. A denied request is not repeated soon. */
function isInTransition({ last }: ProbePath): boolean {
  return last?.count === 1 && last.response !== 'denied';
}

function hasRecovered({ last }: ProbePath, { isRelapse }: ReachabilityProblem): boolean {
  if (last === undefined) return false;
  if (last.response === 'unsafe') return true;
  return last.checkedMs - last.sinceMs >= (isRelapse ? RELAPSE_RECOVERY_MS : RECOVERY_MS);
}

/** A firewall that is narrowed to the clients of a service is no fault. */
function isRelevant(path: ProbePath, all: readonly ProbePath[]): boolean {
  if (path.isClient) return true;
  const others = respondingLike(path, all).filter(({ isLocal }) => !isLocal);
  return path.isLocal ? others.length === 0 : !others.some(({ isClient }) => isClient);
}

/** A lasting change that concerns no client is the path's new state. */
function relearned(path: ProbePath, all: readonly ProbePath[]): ProbePath {
  const { usual: _, last, ...rest } = path;
  const isLasting = last?.changedMs !== undefined && last.checkedMs - last.changedMs >= LEARNING_MS;
  return isLasting && !isRelevant(path, all) ? rest : path;
}

/** The paths to the same port that have responded as usual since this one changed. */
function respondingLike(path: ProbePath, all: readonly ProbePath[]): ProbePath[] {
  return all.filter(
    (other) =>
      other.request === path.request &&
      !hasChanged(other) &&
      (other.last?.response === 'ok' || other.last?.response === other.usual?.response) &&
      (other.last?.checkedMs ?? 0) >= (path.last?.changedMs ?? 0),
  );
}

function describe(
  failing: readonly ProbePath[],
  all: readonly ProbePath[],
  member: EvaluatedMember,
): Omit<ReachabilityProblem, 'sinceMs' | 'isRelapse'> {
  const worst = failing.filter((path) => isSevere(path, all));
  const ordered = [...worst, ...failing.filter((one) => !worst.includes(one))];
  const groups = grouped(ordered, (path) => (path.last?.isSlow ? `${path.port}` : changeOf(path)));
  const [paths = [], ...others] = groups.values();
  const change = `${member.service} ${paths.slice(0, 1).map(changeOf)}`;
  const isPartial = paths.some((path) => respondingLike(path, all).some(({ isLocal }) => !isLocal));
  const title = isPartial ? `${change} (from ${namesOf(paths)})` : change;
  const sentences = [
    title,
    ...(isPartial ? [] : [`This was seen from ${namesOf(paths)}`]),
    ...others.map((own) => `It ${own.slice(0, 1).map(changeOf)} (from ${namesOf(own)})`),
    ...diagnosis(paths, all, member),
    'If this is intended, select Forget on the page of the service',
  ];
  return {
    severity: worst.length > 0 ? 'critical' : 'warning',
    title,
    text: `${sentences.join('. ')}.`,
    reasonCode: reasonOf(failing),
    paths: failing.map(pathKey),
  };
}

/** A code applies only if it covers every failure, so that no check hides another fault. */
function reasonOf(failing: readonly ProbePath[]): ReachabilityProblem['reasonCode'] {
  if (failing.every(({ isClosed }) => isClosed)) return 'not-listening';
  if (!failing.every(isHttp)) return undefined;
  if (failing.every(({ last }) => last?.response === 'error')) return 'http-error';
  const isLate = failing.every(({ last }) => last?.isSlow || last?.response === 'none');
  return isLate && failing.some(({ isLocal }) => isLocal) ? 'http-timeout' : undefined;
}

/** An error or no response, for a client or for every other node. */
function isSevere(path: ProbePath, all: readonly ProbePath[]): boolean {
  const { last } = path;
  if (last?.isSlow || last?.response === 'ok' || last?.response === 'redirect') return false;
  return path.isClient || respondingLike(path, all).every(({ isLocal }) => isLocal);
}

function changeOf({ last, usual, port, isClosed }: ProbePath): string {
  if (last?.isSlow)
    return `needs over ${Math.floor((last.latencyMs ?? 0) / 1_000)} s to respond on port ${port}, usually ${Math.ceil(usual?.latencyMs ?? 0)} ms`;
  if (isClosed) return `no longer listens on port ${port}`;
  if (last?.response === 'none') return `is unreachable on port ${port}: ${last.output}`;
  const instead = usual?.output.startsWith('HTTP') ? ` instead of ${usual.output}` : '';
  return `responds on port ${port} with ${last?.output}${instead}`;
}

/** Says whether the service or the way to it has failed. */
function diagnosis(
  paths: readonly ProbePath[],
  all: readonly ProbePath[],
  { nodeName }: EvaluatedMember,
): string[] {
  const [first] = paths;
  if (first === undefined) return [];
  const unknown = paths.filter(({ unknownReason }) => unknownReason !== undefined);
  const stale = unknown.length === 0 ? [] : [`There is no current result from ${namesOf(unknown)}`];
  const responding = respondingLike(first, all);
  if (first.isClosed) return [`Check the addresses that it binds on ${nodeName}`, ...stale];
  if (responding.length === 0) return stale;
  const cause =
    first.last?.response === 'none' || first.last?.isSlow
      ? `the firewall or the network on the way to ${targetText(first)}`
      : 'its access rules';
  return [`It responds as usual from ${namesOf(responding)}, so check ${cause}`, ...stale];
}

function namesOf(paths: readonly ProbePath[]): string {
  const sorted = paths.toSorted(
    (one, other) =>
      Number(one.isLocal) - Number(other.isLocal) || one.nodeName.localeCompare(other.nodeName),
  );
  const names = sorted.map(({ nodeName, isLocal }) => (isLocal ? `${nodeName} itself` : nodeName));
  return new Intl.ListFormat('en-GB').format(new Set(names));
}
