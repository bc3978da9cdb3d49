import type { WantedSeries } from '@/server/metrics/storage/series-index';

export interface AnnouncementQueue {
  /** The number of announcements that are not being written yet. */
  waiting(): number;
  /** @returns the series IDs, in the order of the descriptions */
  resolve(wanted: WantedSeries): Promise<number[]>;
}

interface Waiting {
  readonly wanted: WantedSeries;
  readonly result: PromiseWithResolvers<number[]>;
}

/** Creating this many blocks the embedded database for about 100 ms. */
const SERIES_AT_ONCE = 2_000;

/**
 * Resolves the series of several agents together. One batch at a time leaves the database free for
 * reports in between.
 */
export function createAnnouncementQueue(
  resolveAll: (wanted: readonly WantedSeries[]) => Promise<number[][]>,
): AnnouncementQueue {
  const queue: Waiting[] = [];
  let isWorking = false;

  async function work(): Promise<void> {
    if (isWorking) return;
    isWorking = true;
    while (queue.length > 0) await settle(queue.splice(0, batchLength(queue)));
    isWorking = false;
  }

  /** A rejected announcement must not fail the others. */
  async function settle(batch: readonly Waiting[]): Promise<void> {
    try {
      const ids = await resolveAll(batch.map(({ wanted }) => wanted));
      for (const [index, { result }] of batch.entries()) result.resolve(ids[index] ?? []);
    } catch (error) {
      if (batch.length === 1) return batch[0]?.result.reject(error as Error);
      for (const one of batch) await settle([one]);
    }
  }

  return {
    waiting: () => queue.length,
    resolve(wanted) {
      const result = Promise.withResolvers<number[]>();
      queue.push({ wanted, result });
      void work();
      return result.promise;
    },
  };
}

/** At least one announcement, and at most one per node. */
function batchLength(queue: readonly Waiting[]): number {
  const nodeIds = new Set<string>();
  let series = 0;
  for (const { wanted } of queue) {
    series += wanted.descriptions.length;
    if (nodeIds.has(wanted.nodeId) || series > SERIES_AT_ONCE) break;
    nodeIds.add(wanted.nodeId);
  }
  return Math.max(1, nodeIds.size);
}
