import { describeReceived } from '@/agent/collectors/listener/received-name';
import {
  ReceivedRegistry,
  type RegistryLimits,
} from '@/agent/collectors/listener/received-registry';
import type { Refusal } from '@/agent/collectors/listener/refusal';
import type { Sample } from '@/agent/collectors/report-sink';
import type { Received } from '@/agent/collectors/shape';
import type { SeriesDescription } from '@/common/base/metric';
import { readGraphiteLine } from './graphite-line';

interface Point {
  readonly atMs: number;
  readonly value: number;
}

/** One series: its newest value, and what came since the flush before, by time. */
interface Track {
  readonly seriesCount: 1;
  readonly series: SeriesDescription;
  newest: Point | undefined;
  readonly news: Map<number, number>;
}

/** Both clocks: one to measure how long ago, one for times that others can read. */
export interface Moment {
  readonly nowMs: number;
  readonly wallMs: number;
}

/** A relay that was cut off sends what it kept; what is older belongs to an import. */
const PAST_MS_MAX = 3_600_000;
/** Clocks differ. */
const FUTURE_MS_MAX = 60_000;
/** Values of all series between two flushes. */
const POINTS_MAX = 20_000;

/** Gathers what is sent until it is flushed; each value keeps the time that it came with. */
export class GraphiteWindow {
  readonly #registry: ReceivedRegistry<Track>;
  #points = 0;

  constructor(limits: RegistryLimits) {
    this.#registry = new ReceivedRegistry(limits);
  }

  /** @returns why the line is refused */
  take(text: string, source: string, { nowMs, wallMs }: Moment): Refusal | undefined {
    const line = readGraphiteLine(text);
    if (typeof line === 'string') return line;
    const { name, value, atSeconds = wallMs / 1_000 } = line;
    // Whole seconds, as the protocol has them: values of one moment travel together.
    const atMs = Math.floor(atSeconds) * 1_000;
    if (atMs < wallMs - PAST_MS_MAX || atMs > wallMs + FUTURE_MS_MAX) return 'wrong_time';
    const track = this.#registry.entry(name.path, { source, nowMs }, () => ({
      seriesCount: 1,
      series: describeReceived('graphite.metrics', name, {
        unit: 'count',
        kind: 'gauge',
        help: 'Received value.',
      }),
      newest: undefined,
      news: new Map(),
    }));
    return typeof track === 'string' ? track : this.#add(track, { atMs, value });
  }

  /** What has come since the flush before, and the newest value of each series. */
  flush(nowMs: number): Received {
    const standing: Sample[] = [];
    const news: Sample[] = [];
    for (const track of this.#registry.present(nowMs)) {
      const { series, newest } = track;
      if (newest !== undefined) standing.push({ series, ...newest });
      for (const [atMs, value] of track.news) news.push({ series, atMs, value });
      track.news.clear();
    }
    this.#points = 0;
    return { standing, news };
  }

  /** Of two values of one second the later counts, as in carbon. */
  #add(track: Track, point: Point): Refusal | undefined {
    const { atMs, value } = point;
    if (!track.news.has(atMs)) {
      if (this.#points === POINTS_MAX) return 'too_many_values';
      this.#points += 1;
    }
    track.news.set(atMs, value);
    if (track.newest === undefined || atMs >= track.newest.atMs) track.newest = point;
    return undefined;
  }
}
