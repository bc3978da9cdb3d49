import { randomUUID } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalClient } from '@/agent/api/local/local-client';
import { claimName, missedClaimPath } from '@/agent/cluster/raft/job-claims';
import { LOCK_LIMITS, type LockRequest } from '@/agent/cluster/raft/lock-table';
import { MINUTE_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';
import { cronPeriod } from './cron-period';

const RETRY_MS = 1_000;
/** During an election, or while the agent or its Raft module starts. */
const TEMPORARY: readonly string[] = ['UNREACHABLE', 'BUSY', 'CONFLICT'];

export type ClaimRequest = Extract<LockRequest, { op: 'acquire' }>;

export type Claim =
  | { readonly is: 'held'; readonly token: number; readonly request: ClaimRequest }
  | { readonly is: 'claimed'; readonly owner: string }
  | { readonly is: 'failed'; readonly reason: string };

export interface ClaimOptions {
  readonly job: string;
  readonly schedule: string;
  readonly timeoutMs: number;
  /** Where to record a failure for the job's rule, because cron's mail is often lost. */
  readonly dataDirectory: string | undefined;
}

/** Claims the current period of a job. Retries until the timeout or the end of that period. */
export async function claimPeriod(
  connect: () => Promise<LocalClient>,
  { job, schedule, timeoutMs, dataDirectory }: ClaimOptions,
): Promise<Claim> {
  const offsetMs = -new Date(systemClock.wallMs()).getTimezoneOffset() * MINUTE_MS;
  const currentName = (): string =>
    claimName(job, cronPeriod(schedule, systemClock.wallMs(), offsetMs));
  const deadlineMs = systemClock.nowMs() + timeoutMs;
  const request = {
    op: 'acquire',
    name: currentName(),
    holder: randomUUID(),
    owner: `${hostname()} pid ${process.pid}`.slice(-200),
    limit: 1,
    ttlMs: LOCK_LIMITS.ttlMsMax,
  } as const;
  for (;;) {
    const claim = await attempt(connect, request);
    const isOver = systemClock.nowMs() >= deadlineMs || currentName() !== request.name;
    if (claim.is !== 'failed' || isOver) {
      if (dataDirectory) await record(missedClaimPath(dataDirectory, job), request.name, claim);
      return claim;
    }
    await sleep(RETRY_MS);
  }
}

/** A disk error must not stop a claimed job, or hide why the claim failed. */
async function record(path: string, name: string, { is }: Claim): Promise<void> {
  await (is === 'failed' ? writeFile(path, name) : rm(path, { force: true })).catch(
    () => undefined,
  );
}

async function attempt(connect: () => Promise<LocalClient>, request: ClaimRequest): Promise<Claim> {
  try {
    const { modules } = await connect();
    const result = await modules.lock(request);
    if (result.is === 'held') return { ...result, request };
    // A lock is also busy after a recovery, or if the table is full.
    const other = (await modules.raft()).locks.find(
      ({ name, owner }) => name === request.name && owner !== request.owner,
    );
    if (other !== undefined) return { is: 'claimed', owner: other.owner };
    return {
      is: 'failed',
      reason: `The lock is unavailable: ${'reason' in result ? result.reason : result.is}.`,
    };
  } catch (error) {
    if (!AppError.is(error) || !TEMPORARY.includes(error.code)) throw error;
    return { is: 'failed', reason: error.message };
  }
}
