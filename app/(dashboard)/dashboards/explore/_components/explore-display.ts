import type { ChartColour, ChartDisplay, ChartSeries } from '@/app/_components/chart/chart-series';
import type { Unit } from '@/common/base/metric';
import type { Explored } from '@/common/metrics/explore';
import type { Range, RangeSeries } from '@/common/metrics/range';
import { isPromql } from '@/common/metrics/target-language';
import { shortNames } from './target-text';

const COLOURS = 8;

/** Constant reference lines. */
const REFERENCE = /^(threshold|constantLine)\(/;

/** An earlier period, shifted onto the current one. */
export interface Before {
  readonly range: Range;
  readonly shiftMs: number;
  /** `a day before` */
  readonly words: string;
}

/** One chart per unit, since an axis has a single unit. */
export function exploreDisplays(
  explored: Explored,
  targets: readonly string[],
  before: Before | undefined,
): readonly ChartDisplay[] {
  const isReference = (index: number) =>
    REFERENCE.test(targets[explored.targetOf[index] ?? 0] ?? '');
  const units = unitsOf(explored, isReference);
  return [...new Set(units)].map((unit) => {
    const own = units.flatMap((one, index) => (one === unit ? [index] : []));
    const titles = own.filter((index) => !isReference(index) || own.every(isReference));
    const names = titles.map((index) => targets[explored.targetOf[index] ?? 0] ?? '');
    const lines = own.map((index) => ({ index, isReference: isReference(index) }));
    const look = lookOf({ unit, title: [...new Set(names)].join(', '), lines }, explored, before);
    return { ...look, hidesCreateAlert: names.some(isPromql) };
  });
}

/** The distinct warnings of all targets. */
export function warningsOf(explored: Explored | undefined): readonly string[] {
  return [...new Set(explored?.targets.flatMap(({ warnings = [] }) => warnings))];
}

/** A reference line takes the unit of the previous or next series. */
function unitsOf({ series }: Explored, isReference: (index: number) => boolean): readonly Unit[] {
  const first = series.find((_, index) => !isReference(index))?.unit ?? 'count';
  let last = first;
  return series.map(({ unit }, index) => {
    if (!isReference(index)) last = unit;
    return last;
  });
}

interface LookParts {
  readonly unit: Unit;
  readonly title: string;
  readonly lines: readonly { readonly index: number; readonly isReference: boolean }[];
}

function lookOf(
  { unit, title, lines }: LookParts,
  { series }: Explored,
  before: Before | undefined,
): ChartDisplay {
  const nameOf = (index: number) => series[index]?.metric ?? '';
  const compared = lines.filter((line) => !line.isReference).map(({ index }) => index);
  const short = shortNames(compared.map(nameOf));
  const labels = new Map(compared.map((index, place) => [index, short[place]]));
  return {
    title,
    unit,
    prepare: (range) =>
      lines.flatMap(({ index, isReference }, place) => {
        const line = range.series[index];
        const colour = ((place % COLOURS) + 1) as ChartColour;
        const named = { label: labels.get(index) ?? nameOf(index), colour };
        if (line === undefined) return [];
        return isReference
          ? [{ ...drawn(flat(line), index), ...named, role: 'reference' }]
          : [{ ...drawn(line, index), ...named }, ...earlier(line, named, range, before)];
      }),
  };
}

/** Expands Graphite's three-point constant line across the range. */
function flat(line: RangeSeries): RangeSeries {
  const value = line.mean.find((one) => one !== null) ?? null;
  const column = line.mean.map(() => value);
  return { ...line, mean: column, min: column, max: column };
}

type Named = Pick<ChartSeries, 'label' | 'colour'>;

function drawn({ mean, min, max }: RangeSeries, index: number) {
  return { key: `${index}`, mean, min, max };
}

/** The earlier series, aligned to the current buckets. */
function earlier(
  { metric }: RangeSeries,
  { label, colour }: Named,
  range: Range,
  before: Before | undefined,
): ChartSeries[] {
  const past = before?.range;
  const found = past?.series.find((series) => series.metric === metric);
  if (before === undefined || past === undefined || found === undefined) return [];
  const column = (values: RangeSeries['mean']) =>
    Array.from({ length: range.buckets }, (_, index) => {
      const atMs = range.firstMs + (index + 0.5) * range.stepMs - before.shiftMs;
      return values[Math.floor((atMs - past.firstMs) / past.stepMs)] ?? null;
    });
  const [mean, min, max] = [column(found.mean), column(found.min), column(found.max)];
  if (mean.every((value) => value === null)) return [];
  const name = { key: `${metric} (previous)`, label: `${label}, ${before.words}`, colour };
  return [{ ...name, mean, min, max, role: 'peak' }];
}
