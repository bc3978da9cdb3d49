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

const DAY_MS = 86_400_000;
const AGE_DAYS_MAX = 7;
/** A maintained distribution publishes security updates far more often. */
const QUIET_DAYS_MAX = 30;

/**
 * Explains why security updates may be missing from the counts. Old lists are a failure where
 * something should have refreshed them, and otherwise a set-up task.
 * @param unclassified repositories with pending updates that do not mark security updates
 */
export function certaintyOf(
  host: Host,
  freshness: Freshness,
  unclassified: readonly string[] = [],
): Certainty {
  const { refreshedMs, publishedMs = host.wallMs(), command } = freshness;
  const age =
    refreshedMs === undefined
      ? {}
      : { list_age_seconds: Math.max(0, host.wallMs() - refreshedMs) / 1_000 };
  const problem = refreshProblem(host, freshness);
  if (problem !== undefined) {
    const jobAgeMs = host.wallMs() - (host.modifiedMs(REFRESH_JOB_DIRECTORY) ?? 0);
    if (freshness.isScheduled || jobAgeMs < 2 * DAY_MS)
      return { ...age, uncertainty: `${problem}; run "${command}" and fix its errors` };
    const allow = /^(?:apt|dnf)/.test(command) ? ', or "opsbro agent allow updates"' : '';
    return { ...age, uncertainty: `${problem}; run "${command}" daily${allow}`, needs_setup: true };
  }
  const quietDays = Math.floor((host.wallMs() - publishedMs) / DAY_MS);
  if (quietDays > QUIET_DAYS_MAX) {
    const fix = `run "${command}", and check that the mirror and the release are maintained`;
    const uncertainty = `the newest package list is ${quietDays} days old; ${fix}`;
    return { ...age, uncertainty, needs_setup: true };
  }
  if (unclassified.length === 0) return age;
  const cause = `security updates are not marked in ${unclassified.join(', ')}`;
  const fix = 'install all updates with "opsbro patch apply --all"';
  return { ...age, uncertainty: `${cause}; ${fix}`, needs_setup: true };
}

function refreshProblem(host: Host, { refreshedMs, expired }: Freshness): string | undefined {
  const error = host.tryText(REFRESH_ERROR_FILE);
  if (error !== undefined && (host.modifiedMs(REFRESH_ERROR_FILE) ?? 0) >= (refreshedMs ?? 0))
    return `the last refresh of the package lists failed (${error.trim().slice(0, 300)})`;
  const days = Math.floor((host.wallMs() - (refreshedMs ?? host.wallMs())) / DAY_MS);
  if (days > AGE_DAYS_MAX) return `package lists are ${days} days old`;
  return expired && `the package list ${expired} has expired`;
}

/** The latest modification time of these files. */
export function newestMs(host: Host, paths: readonly string[]): number | undefined {
  const times = paths.flatMap((path) => host.modifiedMs(path) ?? []);
  return times.length === 0 ? undefined : Math.max(...times);
}

export function pathsIn(host: Host, folder: string): string[] {
  return host.list(folder).map((name) => `${folder}/${name}`);
}
