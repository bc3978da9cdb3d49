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

/** A series' latest value and its points since the last flush, by time. */
interface Track {
  readonly seriesCount: 1;
  readonly series: SeriesDescription;
  newest: Point | undefined;
  readonly unsent: Map<number, number>;
}

/** Monotonic time for durations, and wall-clock time for timestamps. */
export interface Moment {
  readonly nowMs: number;
  readonly wallMs: number;
}

/** Allows the backlog of a reconnected relay. Older data should be imported. */
const PAST_MS_MAX = 3_600_000;
/** Tolerance for clock skew. */
const FUTURE_MS_MAX = 60_000;
/** Maximum points per flush interval, across all series. */
const POINTS_MAX = 20_000;

/** Buffers points until the next flush, preserving their timestamps. */
export class GraphiteWindow {
  readonly #registry: ReceivedRegistry<Track>;
  #points = 0;

  constructor(limits: RegistryLimits) {
    this.#registry = new ReceivedRegistry(limits);
  }

  /** @returns the reason, if the line is rejected */
  take(text: string, source: string, { nowMs, wallMs }: Moment): Refusal | undefined {
    const line = readGraphiteLine(text);
    if (typeof line === 'string') return line;
    const { name, value, atSeconds = wallMs / 1_000 } = line;
    // Whole seconds, as in the protocol, so that simultaneous values are batched.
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
      unsent: new Map(),
    }));
    return typeof track === 'string' ? track : this.#add(track, { atMs, value });
  }

  /** Returns the points since the last flush and the latest value of each series. */
  flush(nowMs: number): Received {
    const current: Sample[] = [];
    const updates: Sample[] = [];
    for (const track of this.#registry.present(nowMs)) {
      const { series, newest } = track;
      if (newest !== undefined) current.push({ series, ...newest });
      for (const [atMs, value] of track.unsent) updates.push({ series, atMs, value });
      track.unsent.clear();
    }
    this.#points = 0;
    return { current, updates };
  }

  /** The last value within a second wins, as in carbon. */
  #add(track: Track, point: Point): Refusal | undefined {
    const { atMs, value } = point;
    if (!track.unsent.has(atMs)) {
      if (this.#points === POINTS_MAX) return 'too_many_values';
      this.#points += 1;
    }
    track.unsent.set(atMs, value);
    if (track.newest === undefined || atMs >= track.newest.atMs) track.newest = point;
    return undefined;
  }
}
