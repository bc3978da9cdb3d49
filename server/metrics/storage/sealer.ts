import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Claim } from '@/server/platform/jobs/claims';
import type { EmbeddedSampleStore, SampleStoreStats } from './sample-store';

export interface SealerDeps {
  readonly store: Pick<EmbeddedSampleStore, 'seal' | 'checkpoint'> & {
    stats(): Pick<SampleStoreStats, 'journalBytes' | 'openBytes'>;
  };
  readonly clock: Clock;
  readonly log: Log;
  /** Only the claim holder seals. */
  readonly claim: Pick<Claim, 'isHeld'>;
}

const ROUND_MS = 60_000;

/**
 * The age and size at which a snapshot replaces the journal. If a large fleet's snapshot exceeds
 * that size, the journal may grow by the snapshot's size, to avoid a checkpoint every minute.
 */
const CHECKPOINT_MS = 600_000;
const JOURNAL_BYTES_MAX = 32_000_000;

export interface Sealer {
  /**
   * Stops, aborting the current round at its next step. Checkpoints for a faster restart, unless
   * the journal is too large to finish within the shutdown timeout.
   */
  stop(): Promise<void>;
}

/** Seals a minute after each round, and periodically checkpoints. Failures are logged and retried. */
export function startSealer({ store, clock, log, claim }: SealerDeps): Sealer {
  let checkpointDueMs = clock.nowMs() + CHECKPOINT_MS;
  let snapshotBytes = 0;

  async function attempt(what: 'seal' | 'checkpoint', signal?: AbortSignal) {
    if (signal?.aborted) return false;
    try {
      await store[what](signal);
      return true;
    } catch (error) {
      if (signal?.aborted && error === signal.reason) return false;
      log.error(`${what} of samples failed`, { error: messageOf(error) });
      return false;
    }
  }

  async function run(signal: AbortSignal): Promise<void> {
    await attempt('seal', signal);
    const nowMs = clock.nowMs();
    const grownBytes = store.stats().journalBytes - snapshotBytes;
    const isLong = grownBytes > Math.max(JOURNAL_BYTES_MAX, snapshotBytes);
    if ((nowMs >= checkpointDueMs || isLong) && (await attempt('checkpoint', signal))) {
      checkpointDueMs = nowMs + CHECKPOINT_MS;
      snapshotBytes = store.stats().journalBytes;
    }
  }

  const job = new Job({ clock, claim, pauseMs: ROUND_MS, run }).start();
  return {
    async stop() {
      await job.stop();
      const { journalBytes, openBytes } = store.stats();
      const isShort = Math.max(journalBytes, openBytes) <= JOURNAL_BYTES_MAX;
      if (claim.isHeld && isShort) await attempt('checkpoint');
    },
  };
}
