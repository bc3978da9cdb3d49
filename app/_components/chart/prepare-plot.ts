import type { Range } from '@/common/metrics/range';
import type { ChartColour, ChartSeries, Values } from './chart-series';

/** Plot values: null breaks a line, undefined is bridged. */
export type Column = readonly (number | null | undefined)[];

export interface PlotLine {
  readonly colour: ChartColour;
  /** A band's `edge` is not stroked. */
  readonly style: 'line' | 'down' | 'edge' | 'peak' | 'reference';
  readonly offScale: boolean;
  /** Replaces the style's dash pattern. */
  readonly dash?: readonly number[];
  readonly values: Column;
}

/** Filled between two lines, or between a line and zero. */
export interface PlotBand {
  readonly colour: ChartColour;
  readonly upper: number;
  readonly lower: number | 'zero';
}

export interface Plot {
  /** Middle of each bucket, milliseconds since the epoch. */
  readonly times: readonly number[];
  readonly lines: readonly PlotLine[];
  readonly bands: readonly PlotBand[];
}

/** A sample late by less than this many intervals is not a gap. */
const GAP_INTERVALS = 2.5;

/** Above this count, bands would hide their lines, so one envelope is drawn instead. */
const BANDS_MAX = 4;

/** Builds lines and fills: stacked layers, or individual series with min/max bands. */
export function preparePlot(
  range: Range,
  series: readonly ChartSeries[],
  { stacked, intervalMs }: { readonly stacked: boolean; readonly intervalMs: number },
): Plot {
  const times = Array.from(
    { length: range.buckets },
    (_, index) => range.firstMs + (index + 0.5) * range.stepMs,
  );
  const reach = Math.floor((GAP_INTERVALS * intervalMs) / range.stepMs);
  const parts = stacked ? stackParts(series) : lineParts(series, range.stepMs >= 1.5 * intervalMs);
  const lines = parts.lines.map((line) => ({ ...line, values: bridge(line.values, reach) }));
  return { times, lines, bands: parts.bands };
}

interface Parts {
  readonly lines: PlotLine[];
  readonly bands: PlotBand[];
}

/** Draws the lowest layer last so that thin upper layers do not cover its line. */
function stackParts(series: readonly ChartSeries[]): Parts {
  const layers = series.filter(({ role }) => role === undefined);
  const sums = stack(layers.map(({ mean }) => mean));
  const top = layers.length - 1;
  const lines = layers.map((layer, index) => lineOf(layer, sums[index] ?? [], 'line')).reverse();
  const bands = layers.map(({ colour }, index): PlotBand => {
    return { colour, upper: top - index, lower: index === 0 ? 'zero' : top - index + 1 };
  });
  for (const extra of series) {
    if (extra.role !== undefined) lines.push(lineOf(extra, extra.mean, extra.role));
  }
  return { lines, bands };
}

function lineParts(series: readonly ChartSeries[], withExtremes: boolean): Parts {
  const lines: PlotLine[] = [];
  const bands: PlotBand[] = [];
  const addBand = (some: readonly ChartSeries[]) => {
    const [first] = some;
    if (first === undefined) return;
    const upper = lines.push(lineOf(first, edgeOf(some, 'max'), 'edge')) - 1;
    const lower = lines.push(lineOf(first, edgeOf(some, 'min'), 'edge')) - 1;
    bands.push({ colour: first.colour, upper, lower });
  };
  const plain = series.filter(({ role }) => role === undefined);
  const isCrowded = plain.length > BANDS_MAX;
  for (const one of series) {
    const at = lines.push(lineOf(one, signed(one, one.mean), styleOf(one))) - 1;
    if (one.role !== undefined || isCrowded) continue;
    if (withExtremes) addBand([one]);
    else if (series.length <= 2) bands.push({ colour: one.colour, upper: at, lower: 'zero' });
  }
  if (withExtremes && isCrowded) {
    addBand(plain.filter(({ down }) => !down));
    addBand(plain.filter(({ down }) => down));
  }
  return { lines, bands };
}

/** Per-bucket extreme of series drawn in the same direction. */
function edgeOf(series: readonly ChartSeries[], edge: 'min' | 'max'): Values {
  const [first] = series;
  if (first === undefined) return [];
  const extremes = first[edge].map((_, bucket) => {
    const known = series.map((one) => one[edge][bucket] ?? null).filter((value) => value !== null);
    return known.length === 0 ? null : Math[edge](...known);
  });
  return signed(first, extremes);
}

function styleOf({ role, down = false }: ChartSeries): PlotLine['style'] {
  return role ?? (down ? 'down' : 'line');
}

function lineOf(series: ChartSeries, values: Column, style: PlotLine['style']): PlotLine {
  const { colour, dash, offScale = false } = series;
  return { colour, style, offScale, values, ...(dash && { dash }) };
}

function signed({ down = false }: ChartSeries, values: Values): Values {
  return down ? values.map((value) => (value === null ? null : -value)) : values;
}

/** Cumulative layers. Missing values count as zero; a bucket missing from all layers is a gap. */
export function stack(layers: readonly Values[]): Values[] {
  const length = layers[0]?.length ?? 0;
  const known = Array.from({ length }, (_, index) =>
    layers.some((layer) => (layer[index] ?? null) !== null),
  );
  const sum = new Array<number>(length).fill(0);
  return layers.map((layer) =>
    known.map((isKnown, index) => {
      sum[index] = (sum[index] ?? 0) + (layer[index] ?? 0);
      return isKnown ? (sum[index] ?? 0) : null;
    }),
  );
}

/**
 * Jitter can leave a bucket empty without data loss. Bridges values at most `reach` buckets apart
 * and preserves longer gaps.
 */
export function bridge(values: Column, reach: number): Column {
  const bridged = [...values];
  let last = -1;
  values.forEach((value, index) => {
    if (value === null || value === undefined) return;
    if (last >= 0 && index - last <= reach) bridged.fill(undefined, last + 1, index);
    last = index;
  });
  return bridged;
}
