import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Samples } from '@/common/metrics/series/samples';
import type { MetricService } from '../metric-service';
import type { SampleStore, SeriesFrame } from '../storage/sample-store';

const POLL_MS = 2_000;
/** Older samples are backfill, which is not live. */
const WINDOW_MS = 60_000;
/** How far ahead a node's clock may be. */
const AHEAD_MS = 600_000;

interface LivePollerDeps {
  readonly store: Pick<SampleStore, 'samples'>;
  readonly metrics: Pick<MetricService, 'watchedSeries' | 'publishForeign'>;
  readonly clock: Clock;
}

/** Publishes new samples of the series that pages watch, whichever server received them. */
export function pollLiveSamples({ store, metrics, clock }: LivePollerDeps): Job {
  let publishedMs = new Map<number, number>();

  async function poll(): Promise<void> {
    const nowMs = clock.wallMs();
    const found = await store.samples(
      await metrics.watchedSeries(),
      nowMs - WINDOW_MS,
      nowMs + AHEAD_MS,
    );
    for (const frame of framesAfter(publishedMs, found)) metrics.publishForeign(frame);
    publishedMs = new Map(Array.from(found, ([id, { times }]) => [id, times.at(-1) ?? 0]));
  }

  // The queue monitor reports outages.
  return new Job({ clock, pauseMs: POLL_MS, run: poll, onError: () => undefined }).start();
}

function framesAfter(
  publishedMs: ReadonlyMap<number, number>,
  found: ReadonlyMap<number, Samples>,
): SeriesFrame[] {
  const frames = new Map<number, Map<number, number>>();
  for (const [id, { times, values }] of found) {
    // A new series starts with its last sample, which the page's range query may have missed.
    const afterMs = publishedMs.get(id) ?? times.at(-2) ?? 0;
    for (const [index, atMs] of times.entries()) {
      if (atMs > afterMs) frames.set(atMs, (frames.get(atMs) ?? new Map()).set(id, values[index]));
    }
  }
  return Array.from(frames, ([atMs, samples]) => ({
    atMs,
    seriesIds: Uint32Array.from(samples.keys()),
    values: Float64Array.from(samples.values()),
  })).sort((a, b) => a.atMs - b.atMs);
}
