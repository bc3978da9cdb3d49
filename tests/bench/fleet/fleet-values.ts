import type { SeriesDescription } from '@/common/base/metric';

/** Ten samples of each of these make 5 samples a second of an agent that reports every ten seconds. */
export const SERIES_PER_AGENT = 50;
export const REPORT_EVERY_MS = 10_000;

/** What a series of an agent measures at a moment: it can be worked out again, so nobody has to keep it. */
export function fleetValue(agent: number, slot: number, atMs: number): number {
  const hours = atMs / 3_600_000;
  const wave = Math.sin(hours * (1 + slot) + agent) * 40 + Math.sin(hours * 97 + slot * agent) * 2;
  return Math.round((50 + wave) * 100) / 100;
}

export function metricOf(slot: number): string {
  return `fleet.metric${slot}`;
}

export function seriesOf(slot: number): SeriesDescription {
  const metric = metricOf(slot);
  return { metric, labels: {}, path: metric, unit: 'percent', kind: 'gauge', help: 'Simulated.' };
}
