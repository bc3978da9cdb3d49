import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalClient } from '@/agent/api/local/local-client';
import { runLeaseName } from '@/agent/cluster/raft/job-claims';
import type { LockRequest } from '@/agent/cluster/raft/lock-table';
import { systemClock } from '@/common/node/system-clock';
import type { ClaimRequest } from './claim-period';

const RETRY_MS = 1_000;
const RENEW_MS = 15_000;
/** SIGHUP, SIGKILL and SIGTERM, as during a shutdown. */
const INTERRUPTED: readonly unknown[] = [129, 137, 143];

/**
 * Records a claimed run in Raft, so that every host can detect that it was lost.
 * @param timeoutMs how long to retry recording its end
 * @returns the exit code from `run`
 */
export async function recordRun(
  connect: () => Promise<LocalClient>,
  claim: ClaimRequest,
  timeoutMs: number,
  run: () => Promise<number | undefined>,
): Promise<number | undefined> {
  const send = (request: LockRequest): Promise<boolean> =>
    connect()
      .then(({ modules }) => modules.lock(request))
      .then(
        ({ is }) => is === 'held',
        () => false,
      );
  const running = { ...claim, name: runLeaseName(claim.name, 'running') };
  const finished = { ...claim, name: runLeaseName(claim.name, 'finished') };
  const ended = new AbortController();
  const { signal } = ended;
  // Unlike a renewal, an acquisition also restores a lease that expired while the agent was down.
  const renew = async (): Promise<void> => {
    while (!signal.aborted)
      await sleep((await send(running)) ? RENEW_MS : RETRY_MS, undefined, { signal });
  };
  renew().catch(() => undefined);
  try {
    const code = await run();
    if (INTERRUPTED.includes(code)) return code;
    const deadlineMs = systemClock.nowMs() + timeoutMs;
    while (!(await send(finished)) && systemClock.nowMs() < deadlineMs) await sleep(RETRY_MS);
    return code;
  } finally {
    ended.abort();
    await send({ op: 'release', name: running.name, holder: running.holder });
  }
}
