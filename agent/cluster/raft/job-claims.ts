import { join } from 'node:path';
import { DAY_MS } from '@/common/base/duration';
import type { Lease } from './lock-table';

/**
 * A claim records that a node runs one period of a job. It is an ordinary lease that is never
 * released and that the leader expires late, so the log stays readable for older voters.
 */
const PREFIX = 'opsbro/once/';
export const JOB_NAME_LENGTH_MAX = 96;
export const CLAIM_KEPT_MS = 32 * DAY_MS;
/** More than one, for a node whose clock is still in an earlier period. */
const CLAIMS_KEPT = 3;

export function claimName(job: string, period: string): string {
  return `${PREFIX}${job}/${period}`;
}

/** Has the name of the claim that this host could not settle, until it settles a later one. */
export function missedClaimPath(dataDirectory: string, job: string): string {
  return join(dataDirectory, `missed-${encodeURIComponent(job)}`);
}

/** The latest claims of each job. */
export function keptClaims(leases: readonly Lease[]): ReadonlySet<Lease> {
  const byJob = new Map<string, Lease[]>();
  for (const lease of leases.filter(({ name }) => name.startsWith(PREFIX))) {
    const job = lease.name.slice(0, lease.name.lastIndexOf('/'));
    byJob.set(job, [...(byJob.get(job) ?? []), lease].slice(-CLAIMS_KEPT));
  }
  return new Set([...byJob.values()].flat());
}
