import { packWriteRequest } from '@/server/metrics/prometheus/pack-write-request';
import { hostOf, nameOf, Walks } from './walks';

/** Samples of some hosts, one for each series every ten seconds. */
export interface Load {
  readonly hosts: readonly [first: number, afterLast: number];
  /** Series per host. */
  readonly series: number;
  /** Number of additional hosts with one series each. */
  readonly lone?: number;
  readonly rounds: number;
  readonly fromMs: number;
}

export const STEP_MS = 10_000;
const SAMPLES_AT_ONCE = 5_000;
/** Prometheus refuses a request that spans more than an hour. */
const ROUNDS_AT_ONCE_MAX = 60;

export function samplesOf({ hosts: [first, last], series, rounds, lone = 0 }: Load): number {
  return ((last - first) * series + lone) * rounds;
}

/** Requests in the order of time, for one connection. */
export type Lane = readonly Uint8Array[];

/**
 * Remote write 1.0 requests for a load. Each of two connections carries half of the series, because
 * some stores reject out-of-order samples. As in Prometheus, a request has thousands of samples.
 */
export function writeRequests(load: Load): readonly Lane[] {
  const walks = new Walks();
  const places = placesOf(load);
  const half = Math.ceil(places.length / 2);
  return [places.slice(0, half), places.slice(half)].map((some) => laneOf(load, some, walks));
}

type Places = ReturnType<typeof placesOf>;

function laneOf({ rounds, fromMs }: Load, places: Places, walks: Walks): Lane {
  const bodies: Uint8Array[] = [];
  const fitting = Math.floor(SAMPLES_AT_ONCE / Math.max(1, places.length));
  const roundsAtOnce = Math.min(ROUNDS_AT_ONCE_MAX, Math.max(1, fitting));
  for (let round = 0; round < rounds; round += roundsAtOnce) {
    const count = Math.min(roundsAtOnce, rounds - round);
    const times = Array.from({ length: count }, (_, at) => fromMs + (round + at) * STEP_MS);
    for (let start = 0; start < places.length; start += SAMPLES_AT_ONCE) {
      const some = places.slice(start, start + SAMPLES_AT_ONCE);
      bodies.push(
        packWriteRequest(
          some.map(({ host, metric, labels }) => {
            return { labels, times, values: times.map(() => walks.next(host, metric)) };
          }),
        ),
      );
    }
  }
  return bodies;
}

function placesOf({ hosts: [first, last], series, lone = 0 }: Load) {
  const whole = (last - first) * series;
  return Array.from({ length: whole + lone }, (_, index) => {
    const host = index < whole ? first + Math.floor(index / series) : last + index - whole;
    const metric = index < whole ? index % series : 0;
    const labels = [
      ['__name__', nameOf(metric)],
      ['host', hostOf(host)],
      ['job', 'node'],
    ] as const;
    return { host, metric, labels };
  });
}
