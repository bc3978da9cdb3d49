import type { Random } from '@/common/base/random';

/** Network conditions for datagrams. */
export interface Weather {
  /** Fraction lost in each direction, in [0, 1]. */
  readonly lossRate: number;
  /** Fraction duplicated. */
  readonly duplicateRate: number;
  readonly latencyMsMin: number;
  /** Pareto tail: most latencies are near the minimum, and a few are very long. */
  readonly tailExponent: number;
  readonly latencyMsMax: number;
}

/** A switch and short cables. */
export const FAIR: Weather = {
  lossRate: 0,
  duplicateRate: 0,
  latencyMsMin: 0.2,
  tailExponent: 1.5,
  latencyMsMax: 20,
};

/** One-way latency, drawn per datagram, so datagrams can be reordered. */
export function latencyMs(weather: Weather, random: Random): number {
  const stretched = weather.latencyMsMin * (1 - random.next()) ** (-1 / weather.tailExponent);
  return Math.min(stretched, weather.latencyMsMax);
}

/**
 * Time for TCP to deliver a segment and receive its acknowledgement. Either may be lost, and each
 * loss doubles the retransmission timeout (RFC 6298 §5.5).
 */
export function segmentMs(weather: Weather, random: Random, firstTimeoutMs: number): number {
  let waitedMs = 0;
  const arrives = (1 - weather.lossRate) ** 2;
  for (let timeoutMs = firstTimeoutMs; timeoutMs < 60_000; timeoutMs *= 2) {
    if (random.next() < arrives) break;
    waitedMs += timeoutMs;
  }
  return waitedMs + latencyMs(weather, random);
}
