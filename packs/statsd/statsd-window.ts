import type { ReceivedName } from '@/agent/collectors/listener/received-name';
import {
  ReceivedRegistry,
  type RegistryLimits,
} from '@/agent/collectors/listener/received-registry';
import type { Refusal } from '@/agent/collectors/listener/refusal';
import type { Sample } from '@/agent/collectors/report-sink';
import { type Bucket, CounterBucket, GaugeBucket, type MemberBudget, SetBucket } from './buckets';
import { readStatsdLine, type StatsdType, splitMeasurements } from './statsd-line';
import { TimerBucket } from './timer-bucket';

export interface StatsdWindowOptions extends RegistryLimits {
  /** Above 0 and below 100. */
  readonly percentiles: readonly number[];
}

/** The path prefix of each type, as in statsd. */
const PLACES = {
  c: 'counters',
  g: 'gauges',
  ms: 'timers',
  s: 'sets',
  h: 'histograms',
  d: 'histograms',
} as const satisfies Record<StatsdType, string>;

type Place = (typeof PLACES)[StatsdType];

export type StatsdFlush = Readonly<Record<Place, readonly Sample[]>>;

/** Maximum distinct members per flush interval, across all sets. */
const MEMBERS_MAX = 50_000;

/** Aggregates measurements until the next flush. */
export class StatsdWindow {
  readonly #percentiles: readonly number[];
  readonly #registry: ReceivedRegistry<Bucket & { readonly place: Place }>;
  readonly #room: MemberBudget = { left: MEMBERS_MAX };
  #flushedMs: number;

  constructor({ percentiles, ...limits }: StatsdWindowOptions, nowMs: number) {
    this.#percentiles = percentiles;
    this.#registry = new ReceivedRegistry(limits);
    this.#flushedMs = nowMs;
  }

  /** @returns the reason, if the line is rejected */
  take(text: string, source: string, nowMs: number): Refusal | undefined {
    const refusals = splitMeasurements(text).map((each) => this.#record(each, source, nowMs));
    return refusals.find((refusal) => refusal !== undefined);
  }

  #record(text: string, source: string, nowMs: number): Refusal | undefined {
    const line = readStatsdLine(text);
    if (typeof line === 'string') return line;
    const place = PLACES[line.type];
    const bucket = this.#registry.entry(`${place} ${line.name.path}`, { source, nowMs }, () =>
      Object.assign(this.#bucket(place, line.name), { place }),
    );
    return typeof bucket === 'string' ? bucket : bucket.take(line);
  }

  /** Returns the aggregates since the last flush. */
  flush(nowMs: number): StatsdFlush {
    // Avoids division by zero on back-to-back flushes.
    const seconds = Math.max(1, nowMs - this.#flushedMs) / 1_000;
    this.#flushedMs = nowMs;
    const flushed = { counters: [], gauges: [], timers: [], sets: [], histograms: [] } as Record<
      Place,
      Sample[]
    >;
    for (const bucket of this.#registry.present(nowMs)) {
      flushed[bucket.place].push(...bucket.flush(seconds));
    }
    return flushed;
  }

  #bucket(place: Place, name: ReceivedName): Bucket {
    const percentiles = this.#percentiles;
    switch (place) {
      case 'counters':
        return new CounterBucket(name);
      case 'gauges':
        return new GaugeBucket(name);
      case 'sets':
        return new SetBucket(name, this.#room);
      case 'timers':
        return new TimerBucket(name, { below: 'statsd.timers', unit: 'ms', percentiles });
      case 'histograms':
        return new TimerBucket(name, { below: 'statsd.histograms', unit: 'count', percentiles });
    }
  }
}
