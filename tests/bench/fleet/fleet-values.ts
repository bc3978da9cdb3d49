import type { SeriesDescription } from '@/common/base/metric';

/** Gives 5 samples per second for an agent that reports every ten seconds. */
export const SERIES_PER_AGENT = 50;
export const REPORT_EVERY_MS = 10_000;

/** The value of a series at a given time. Deterministic, so it need not be stored. */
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
