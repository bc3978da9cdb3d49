import { HOUR_MS } from '@/common/base/duration';
import { QueryError } from '../graphite/query-error';
import { NO_SAMPLES, type Samples } from '../series/samples';
import type { RollUps } from '../series/week-roll-ups';
import type { LabelledSamples, Select } from './evaluate-query';
import { APPROXIMATE, type QueryOptions } from './query-budget';
import type { LabelledSeries, SampleSource, SeriesIndex } from './query-source';

/** Series-hours of raw samples per selector. Beyond this, the older hours come from rollups. */
const RAW_HOURS_MAX = 60_000;
/** Raw hours that every series gets, so that current values and short windows stay exact. */
const RAW_HOURS_MIN = 3;
/** Series-hours per read, which bounds memory and the time that the database is blocked. */
const RAW_HOURS_AT_ONCE = 4_000;
const ROLL_UPS_AT_ONCE = 100_000;
/** Series-hours per query for a source that cannot pause. */
const BLOCKING_HOURS_MAX = 20_000;

const INCOMPLETE =
  'The result is incomplete: part of the query needs raw samples, and its range begins before they do.';

/** Rollups cover [fromMs, splitMs), and raw samples [splitMs, toMs]. */
interface Span {
  readonly fromMs: number;
  readonly splitMs: number;
  readonly toMs: number;
}

/** Reads the selectors of one query, a few series at a time. */
export function selecting(
  index: SeriesIndex,
  store: SampleSource,
  { pause, warnings, filter = () => true }: QueryOptions,
): Select {
  let hours = 0;
  return async (matchers, sinceMs, toMs, acceptsRollUps) => {
    const fromMs = Math.max(0, sinceMs);
    const series = toMs < 0 ? [] : (await index.find(matchers, fromMs)).filter(filter);
    if (series.length === 0) return [];
    hours += series.length * hoursBetween(fromMs, toMs);
    if (pause === undefined && hours > BLOCKING_HOURS_MAX)
      throw new QueryError(
        'The query exceeds the read limit: add label filters or use a shorter time range',
      );
    const bounds = store.history?.bounds();
    const span = { fromMs, splitMs: fromMs, toMs };
    const parts = acceptsRollUps ? split(span, series.length, bounds) : span;
    const warning = warningOf(parts, bounds?.beginMs);
    if (warning !== undefined) warnings?.add(warning);
    return read(store, series, parts, pause);
  };
}

/** Skipping stored raw samples warns by itself, because their rollups may have expired sooner. */
function warningOf({ fromMs, splitMs }: Span, beginMs = 0): string | undefined {
  if (splitMs < beginMs) return INCOMPLETE;
  return splitMs > Math.max(fromMs, beginMs + HOUR_MS) ? APPROXIMATE : undefined;
}

function split(span: Span, seriesCount: number, bounds?: { beginMs: number; nowMs: number }): Span {
  if (bounds === undefined) return span;
  const rawHours = Math.max(RAW_HOURS_MIN, RAW_HOURS_MAX / seriesCount);
  const rawFromMs = Math.max(
    bounds.beginMs,
    Math.min(span.toMs, bounds.nowMs) - rawHours * HOUR_MS,
  );
  return span.fromMs < rawFromMs
    ? { ...span, splitMs: Math.ceil(rawFromMs / HOUR_MS) * HOUR_MS }
    : span;
}

async function* read(
  store: SampleSource,
  series: readonly LabelledSeries[],
  span: Span,
  pause: QueryOptions['pause'],
): AsyncGenerator<Iterable<LabelledSamples>> {
  const { fromMs, splitMs, toMs } = span;
  // The hour before the range gives a counter's starting value.
  const [first, end] = [
    Math.floor(fromMs / HOUR_MS) - 1,
    Math.ceil(Math.min(splitMs, toMs) / HOUR_MS),
  ];
  const history = fromMs < splitMs ? store.history : undefined;
  const atOnce = Math.ceil(
    Math.min(RAW_HOURS_AT_ONCE / hoursBetween(splitMs, toMs), ROLL_UPS_AT_ONCE / (end - first)),
  );
  for (let start = 0; start < series.length; start += atOnce) {
    if (start > 0) await pause?.();
    const batch = series.slice(start, start + atOnce);
    const ids = batch.map(({ id }) => id);
    const rollUps = await history?.rollUps(ids, first, end);
    const raw =
      splitMs > toMs ? ids.map(() => NO_SAMPLES) : await store.each(ids, splitMs, toMs + 1);
    yield labelled(batch, raw, rollUps);
  }
}

function* labelled(
  series: readonly LabelledSeries[],
  raw: Iterable<Samples>,
  rollUps: ReadonlyMap<number, RollUps> | undefined,
): Generator<LabelledSamples> {
  let place = 0;
  for (const samples of raw) {
    const { id, labels } = series[place++] as LabelledSeries;
    yield { labels, samples, rollUps: rollUps?.get(id) };
  }
}

function hoursBetween(fromMs: number, toMs: number): number {
  return Math.ceil(Math.max(0, toMs - fromMs) / HOUR_MS) + 1;
}
