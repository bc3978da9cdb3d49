import type { Host } from '@/agent/collectors/host';
import { REFRESH_ERROR_FILE, REFRESH_JOB_DIRECTORY } from '@/agent/collectors/service/list-refresh';

/** How current a package manager's lists are. */
export interface Freshness {
  /** When the least recently refreshed repository last responded. */
  readonly refreshedMs: number | undefined;
  /** When any repository last published something. */
  readonly publishedMs?: number | undefined;
  /** A list that is past its own expiry date. */
  readonly expired?: string | undefined;
  /** Of the repositories whose failures leave no trace, the one that is least surely current. */
  readonly unsigned?: { readonly name: string; readonly respondedMs: number } | undefined;
  /** The distribution's own tools are set to refresh the lists. */
  readonly isScheduled: boolean;
  /** Refreshes the lists. */
  readonly command: string;
}

export interface Certainty {
  readonly list_age_seconds?: number;
  readonly uncertainty?: string;
  readonly needs_setup?: true;
}

/** Unlike the commands of apt and dnf, it fails on any error and runs the collector at once. */
export const REFRESH_COMMAND = 'opsbro patch refresh';

const DAY_MS = 86_400_000;
const AGE_DAYS_MAX = 7;
/** A maintained distribution publishes security updates far more often. */
const QUIET_DAYS_MAX = 30;

/**
 * Explains why security updates may be missing from the counts. Old lists are a failure where
 * something should have refreshed them, and otherwise a set-up task.
 * @param unclassified repositories with pending updates that do not mark security updates
 * @param parameter the one that makes all updates of such a repository count
 */
export function certaintyOf(
  host: Host,
  freshness: Freshness,
  unclassified: readonly string[] = [],
  parameter?: string,
): Certainty {
  const { publishedMs, unsigned, command } = freshness;
  const times = [freshness.refreshedMs, unsigned?.respondedMs].filter((ms) => ms !== undefined);
  const refreshedMs = times.length === 0 ? undefined : Math.min(...times);
  const age =
    refreshedMs === undefined
      ? {}
      : { list_age_seconds: Math.max(0, host.wallMs() - refreshedMs) / 1_000 };
  const outdated = outdatedLists(host, freshness, refreshedMs);
  if (outdated !== undefined) return { ...age, ...outdated };
  const quietDays = daysSince(host, publishedMs);
  if (quietDays > QUIET_DAYS_MAX) {
    const fix = `run "${command}", and check that the mirror and the release are maintained`;
    const uncertainty = `the newest package list is ${quietDays} days old; ${fix}`;
    return { ...age, uncertainty, needs_setup: true };
  }
  if (unclassified.length === 0) return age;
  const cause = `security updates are not marked in ${unclassified.join(', ')}`;
  const fix = 'install all updates with "opsbro patch apply --all"';
  const alternative = parameter ? `, or count them all with the linux pack's ${parameter}` : '';
  return { ...age, uncertainty: `${cause}; ${fix}${alternative}`, needs_setup: true };
}

function outdatedLists(
  host: Host,
  freshness: Freshness,
  refreshedMs?: number,
): Certainty | undefined {
  const { command } = freshness;
  const failure = refreshFailure(host, refreshedMs);
  const problem = failure ?? ageProblem(host, freshness);
  const jobAgeMs = host.wallMs() - (host.modifiedMs(REFRESH_JOB_DIRECTORY) ?? 0);
  const isAutomatic = freshness.isScheduled || jobAgeMs < 2 * DAY_MS;
  if (problem !== undefined && (isAutomatic || failure !== undefined)) {
    const uncertainty = `${problem}; run "${command}" and fix its errors`;
    return { uncertainty, ...(!isAutomatic && { needs_setup: true }) };
  }
  const task = problem ?? unsignedProblem(host, freshness);
  if (task === undefined) return undefined;
  return { uncertainty: `${task}; ${setupAdvice(host, command)}`, needs_setup: true };
}

function setupAdvice({ allowsUpdates, isContainerAgent }: Host, command: string): string {
  const run = `run "${command}"`;
  if (command !== REFRESH_COMMAND || isContainerAgent) return `${run} daily`;
  // The agent refreshes the lists daily on a host that allows updates.
  return allowsUpdates ? run : `${run} daily, or "opsbro agent allow updates"`;
}

function refreshFailure(host: Host, refreshedMs = 0): string | undefined {
  const error = host.tryText(REFRESH_ERROR_FILE);
  if (error === undefined || (host.modifiedMs(REFRESH_ERROR_FILE) ?? 0) < refreshedMs)
    return undefined;
  return `the last refresh of the package lists failed (${error.trim().slice(0, 300)})`;
}

function ageProblem(host: Host, { refreshedMs, expired }: Freshness): string | undefined {
  const days = daysSince(host, refreshedMs);
  if (days > AGE_DAYS_MAX) return `package lists are ${days} days old`;
  return expired && `the package list ${expired} has expired`;
}

/** Never a failure, because the repository may only be unchanged. */
function unsignedProblem(host: Host, { unsigned }: Freshness): string | undefined {
  const days = daysSince(host, unsigned?.respondedMs);
  if (days <= AGE_DAYS_MAX) return undefined;
  return `the unsigned repository ${unsigned?.name} is not known to have responded for ${days} days`;
}

function daysSince(host: Host, atMs = host.wallMs()): number {
  return Math.floor((host.wallMs() - atMs) / DAY_MS);
}

/** The latest modification time of these files. */
export function newestMs(host: Host, paths: readonly string[]): number | undefined {
  const times = paths.flatMap((path) => host.modifiedMs(path) ?? []);
  return times.length === 0 ? undefined : Math.max(...times);
}

export function pathsIn(host: Host, folder: string): string[] {
  return host.list(folder).map((name) => `${folder}/${name}`);
}
