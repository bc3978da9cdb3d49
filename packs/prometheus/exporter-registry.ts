import {
  ReceivedRegistry,
  type RegistryLimits,
} from '@/agent/collectors/listener/received-registry';
import type { Sample } from '@/agent/collectors/report-sink';
import { type SeriesDescription, seriesKey } from '@/common/base/metric';
import { describeSeries } from '@/common/metrics/promql/describe-series';
import { STALE_MARKER, toStoredValue } from '@/common/metrics/series/stale-marker';
import { type ExposedSample, type Exposition, readSeries } from './exposition';
import type { ScrapeTarget } from './scrape-targets';

/** Reasons for rejecting an exporter's line. */
const REASONS = [
  /** Not valid in the text format. */
  'malformed',
  /** A name or label is too long. */
  'too_long',
  /** The per-target or total series limit is reached. */
  'too_many_series',
  /** Always 0, since NaN and infinities are stored. Kept for existing checks and charts. */
  'not_finite',
  /** The timestamp is too far from the current time. */
  'wrong_time',
] as const;

type Reason = (typeof REASONS)[number];

interface Track {
  readonly seriesCount: 1;
  readonly series: SeriesDescription;
}

/** Across all targets. */
const SERIES_MAX = 4_500;
const PAST_MS_MAX = 3_600_000;
const FUTURE_MS_MAX = 60_000;

export interface Scrape {
  readonly target: ScrapeTarget;
  readonly exposition: Exposition;
}

/** Tracks exporters' series and rejected lines across runs. */
export class ExporterRegistry {
  readonly refused = Object.fromEntries(REASONS.map((why) => [why, 0])) as Record<Reason, number>;
  readonly #registry: ReceivedRegistry<Track>;

  readonly #upSeries = new Map<string, SeriesDescription | undefined>();
  #previous = new Map<string, SeriesDescription>();

  constructor(limits: RegistryLimits) {
    this.#registry = new ReceivedRegistry({ ...limits, seriesMax: SERIES_MAX });
  }

  /** Converts a scrape to samples. For duplicate series, the last value wins. */
  samples({ target, exposition }: Scrape, at: { nowMs: number; wallMs: number }): Sample[] {
    this.refused.malformed += exposition.malformedCount;
    const samples = new Map<SeriesDescription, Sample>();
    for (const exposed of exposition.samples) {
      const name = /^[\w:]*/.exec(exposed.series)?.[0] ?? '';
      if (!target.isWanted(name)) continue;
      const sample = this.#sample(exposed, { target, exposition }, at);
      if (typeof sample === 'string') this.refused[sample] += 1;
      else samples.set(sample.series, sample);
    }
    return [...samples.values()];
  }

  /** The `up` series of a target. It is exempt from filters and series limits. */
  up({ labels }: ScrapeTarget, value: number): Sample[] {
    const key = `${labels.job} ${labels.instance}`;
    const series =
      this.#upSeries.get(key) ??
      describeSeries(
        { name: 'up', labels: Object.entries(labels) },
        { type: 'gauge', help: 'Set to 1 if the scrape succeeded, otherwise 0.' },
      );
    this.#upSeries.set(key, series);
    return series === undefined ? [] : [{ series, value }];
  }

  /**
   * Stale markers for the series of the previous run that are missing from this one. As in Prometheus,
   * series with explicit timestamps get none.
   */
  staleMarkers(samples: readonly Sample[]): Sample[] {
    const ended = this.#previous;
    const live = samples.filter(({ atMs }) => atMs === undefined);
    this.#previous = new Map(live.map(({ series }) => [seriesKey(series), series]));
    return [...ended]
      .filter(([key]) => !this.#previous.has(key))
      .map(([, series]) => ({ series, value: STALE_MARKER }));
  }

  /** Evicts series not seen for a day. */
  forget(nowMs: number): void {
    this.#registry.present(nowMs);
  }

  #sample(
    { series: written, value, atMs }: ExposedSample,
    scrape: Scrape,
    { nowMs, wallMs }: { nowMs: number; wallMs: number },
  ): Sample | Reason {
    if (atMs !== undefined && (atMs < wallMs - PAST_MS_MAX || atMs > wallMs + FUTURE_MS_MAX)) {
      return 'wrong_time';
    }
    const { job, instance } = scrape.target.labels;
    const source = `${job} ${instance}`;
    const track = this.#registry.entry(`${source} ${written}`, { source, nowMs }, () =>
      describe(written, scrape),
    );
    if (typeof track === 'string') return track as Reason;
    return {
      series: track.series,
      value: toStoredValue(value),
      ...(atMs !== undefined && { atMs }),
    };
  }
}

/** Suffixes that turn a family name into a series name. */
const ENDS = /_(?:total|bucket|count|sum|gcount|gsum|created|info)$/;

/** As in Prometheus, target labels win and conflicting exporter labels are renamed. */
function describe(
  written: string,
  { target, exposition: { families } }: Scrape,
): Track | 'malformed' | 'too_long' {
  const exposed = readSeries(written);
  if (exposed === undefined) return 'malformed';
  const { name, labels } = exposed;
  const own = labels.map(
    ([label, value]) => [label in target.labels ? `exported_${label}` : label, value] as const,
  );
  const family = families.get(name) ?? families.get(name.replace(ENDS, ''));
  const series = describeSeries(
    { name, labels: [...own, ...Object.entries(target.labels)] },
    family ?? { type: 'unknown', help: '' },
  );
  return series === undefined ? 'too_long' : { seriesCount: 1, series };
}
