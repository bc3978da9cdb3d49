import type { Values } from '@/app/_components/chart/chart-series';

/** As in charts, a sample late by less than this many intervals is not a gap. */
const GAP_INTERVALS = 2.5;
/** With fewer distances between samples, an outage could be taken for the interval. */
const DISTANCES_MIN = 3;
/** The interval can change within a window, so the median alone may be too short. */
const INTERVAL_MS_MIN = 30_000;

/** Interpolates buckets that are empty because of jitter or a longer interval. Outages remain. */
export function fillShortGaps(values: Values, stepMs: number): Values {
  const samples = values.flatMap((value, at) => (value === null ? [] : [{ at, value }]));
  const pairs = samples.slice(1).map((to, index) => ({ from: samples[index] ?? to, to }));
  const distances = pairs.map(({ from, to }) => to.at - from.at).sort((a, b) => a - b);
  const median =
    distances.length < DISTANCES_MIN
      ? undefined
      : distances[Math.floor((distances.length - 1) / 2)];
  const reach = GAP_INTERVALS * Math.max(median ?? 0, INTERVAL_MS_MIN / stepMs);
  const filled = [...values];
  for (const { from, to } of pairs) {
    const distance = to.at - from.at;
    if (distance > reach) continue;
    for (let step = 1; step < distance; step++)
      filled[from.at + step] = from.value + ((to.value - from.value) * step) / distance;
  }
  return filled;
}
