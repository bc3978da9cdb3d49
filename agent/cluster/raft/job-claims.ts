import { join } from 'node:path';
import { DAY_MS } from '@/common/base/duration';
import type { Lease } from './lock-table';

/**
 * A claim records that a node runs one period of a job. It is an ordinary lease that is never
 * released and that the leader expires late, so the log stays readable for older voters.
 */
const PREFIX = 'opsbro/once/';
/** The claimant renews one lease during the run, and leaves another that is kept like its claim. */
const RUN_PREFIXES = { running: 'opsbro/live/', finished: 'opsbro/done/' } as const;
export const JOB_NAME_LENGTH_MAX = 96;
export const CLAIM_KEPT_MS = 32 * DAY_MS;
/** More than one, for a node whose clock is still in an earlier period. */
const CLAIMS_KEPT = 3;

export function claimName(job: string, period: string): string {
  return `${PREFIX}${job}/${period}`;
}

export function runLeaseName(claim: string, state: keyof typeof RUN_PREFIXES): string {
  return claim.replace(PREFIX, RUN_PREFIXES[state]);
}

type Lock = Pick<Lease, 'name' | 'owner' | 'token'>;

/** A job's latest claim, if its run neither continues nor has finished. */
export function lostClaim(job: string, locks: readonly Lock[]): Lock | undefined {
  const [latest] = locks
    .filter(({ name }) => name.startsWith(claimName(job, '')))
    .sort((a, b) => b.token - a.token);
  if (latest === undefined) return undefined;
  const names = [runLeaseName(latest.name, 'running'), runLeaseName(latest.name, 'finished')];
  return locks.some(({ name }) => names.includes(name)) ? undefined : latest;
}

/** Has the name of the claim that this host could not settle, until it settles a later one. */
export function missedClaimPath(dataDirectory: string, job: string): string {
  return join(dataDirectory, `missed-${encodeURIComponent(job)}`);
}

/** The latest claims of each job. */
export function keptClaims(leases: readonly Lease[]): ReadonlySet<Lease> {
  const byJob = new Map<string, Lease[]>();
  const isKept = ({ name }: Lease): boolean =>
    name.startsWith(PREFIX) || name.startsWith(RUN_PREFIXES.finished);
  for (const lease of leases.filter(isKept)) {
    const job = lease.name.slice(0, lease.name.lastIndexOf('/'));
    byJob.set(job, [...(byJob.get(job) ?? []), lease].slice(-CLAIMS_KEPT));
  }
  return new Set([...byJob.values()].flat());
}
