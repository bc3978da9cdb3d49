import { MINUTE_MS } from '../duration';
import type { Baseline, Departure, Rise, Sample, Tolerance } from './baseline-state';
import { withEpisode } from './episodes';
import { isLearned, LEARNING_MS, withGrowth, withSample } from './learning';
import type { Range } from './level-history';
import { isBack, isOutside, usualRange } from './usual-range';

export type Verdict =
  | { readonly is: 'learning'; readonly remainingMs: number }
  | ({ readonly is: 'usual' | 'unusual' } & Range);

export interface Observation {
  readonly baseline: Baseline;
  readonly verdict: Verdict;
}

const RECOVERY_MS = 3 * MINUTE_MS;
/** A run that is a moment early must not cost a whole interval. */
const JITTER_MS = 5_000;
/** Less than this share of its start is no growth, whatever the usual range. */
const GROWTH_MIN = 0.2;

/** Compares a sample with the past, and returns the baseline that includes it. */
export function observe(before: Baseline, sample: Sample, tolerance: Tolerance): Observation {
  if (before.departure?.isConfirmed)
    return whileUnusual(before, before.departure, sample, tolerance);
  const learnedMs = Math.min(LEARNING_MS, before.learnedMs + sample.elapsedMs);
  const isLearning = !isLearned({ ...before, learnedMs }) || !sample.isReady;
  const learn = (baseline: Baseline): Baseline =>
    tolerance.direction === 'growth'
      ? withGrowth(baseline, sample, isLearning)
      : withSample(baseline, sample);
  if (isLearning) {
    const verdict = { is: 'learning', remainingMs: LEARNING_MS - learnedMs } as const;
    return { baseline: learn({ ...before, learnedMs, departure: null }), verdict };
  }
  const range = usualRange(before, sample, tolerance);
  const departure = isOutside(sample.value, range, tolerance)
    ? extended(before.departure, range, sample, tolerance)
    : null;
  const baseline = learn({ ...before, learnedMs, departure });
  if (departure === null || !hasPersisted(departure, baseline.rise, tolerance))
    return { baseline, verdict: { is: 'usual', ...range } };
  const confirmed = { ...departure, ...range, isConfirmed: true };
  return {
    baseline: { ...baseline, departure: confirmed, level: null, blockMs: 0, held: [], rise: null },
    verdict: { is: 'unusual', ...range },
  };
}

function extended(
  known: Departure | null,
  range: Range,
  { value, elapsedMs, wallMs }: Sample,
  { direction }: Tolerance,
): Departure {
  if (known === null)
    return {
      ...range,
      fromMs: wallMs,
      lastedMs: 0,
      worst: value,
      isConfirmed: false,
      backMs: null,
    };
  const worst = (direction === 'below' ? Math.min : Math.max)(known.worst, value);
  return { ...known, lastedMs: known.lastedMs + elapsedMs, worst };
}

function hasPersisted({ lastedMs }: Departure, rise: Rise | null, { forMs }: Tolerance): boolean {
  if (rise === null) return lastedMs + JITTER_MS >= forMs;
  const hasGrown = rise.peak - rise.from > rise.from * GROWTH_MIN;
  return hasGrown && rise.stalledMs === 0 && rise.roseMs + JITTER_MS >= forMs;
}

/** Nothing is learned, and the range stays as it was, however long the outage lasts. */
function whileUnusual(
  before: Baseline,
  known: Departure,
  sample: Sample,
  tolerance: Tolerance,
): Observation {
  const range = { low: known.low, high: known.high };
  const sinceMs = known.backMs === null ? 0 : known.backMs + sample.elapsedMs;
  const backMs = isBack(sample.value, range, tolerance) ? sinceMs : null;
  const departure = { ...extended(known, range, sample, tolerance), backMs };
  // The alert of an absent item has ended, and must not open again for a usual value.
  const isImmediate = tolerance.direction === 'growth' || sample.followsGap;
  const recoveryMs = isImmediate ? 0 : Math.min(RECOVERY_MS, tolerance.forMs);
  if (backMs === null || backMs < recoveryMs)
    return { baseline: { ...before, departure }, verdict: { is: 'unusual', ...range } };
  const { fromMs, lastedMs, worst } = departure;
  const episodes = withEpisode(before.episodes, { fromMs, lastedMs, worst });
  return { baseline: { ...before, departure: null, episodes }, verdict: { is: 'usual', ...range } };
}
