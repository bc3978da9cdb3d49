import { QueryError } from '../graphite/query-error';
import type { Grouping } from './syntax';

export type Labels = Readonly<Record<string, string>>;

/** One value per step. Undefined means absent, which differs from NaN. */
export type Column = readonly (number | undefined)[];

export interface VectorSeries {
  readonly labels: Labels;
  readonly values: Column;
  /**
   * The metric name is removed from the result, but not before: `sum(rate({job="a"}[5m]))` still
   * distinguishes its input series by name.
   */
  readonly dropsName?: boolean | undefined;
}

/** Counts work against the limit of a query. @throws {QueryError} beyond it */
export type Spend = (values: number) => void;

/** An expression's result at all steps. */
export type Outcome =
  | { readonly kind: 'scalar'; readonly values: readonly number[] }
  | { readonly kind: 'vector'; readonly series: readonly VectorSeries[] };

/** The labels that a grouping keeps. The metric name is kept only if requested. */
export function pick(labels: Labels, { isOnly, labels: names }: Grouping): Labels {
  const kept = Object.entries(labels).filter(([name]) =>
    isOnly ? names.includes(name) : name !== '__name__' && !names.includes(name),
  );
  return Object.fromEntries(kept);
}

export function withoutName(labels: Labels): Labels {
  return remembered(NAMELESS, labels, () => pick(labels, { isOnly: false, labels: [] }));
}

/** Canonical key for a label set. */
export function keyOf(labels: Labels): string {
  return remembered(KEYS, labels, () =>
    JSON.stringify(Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1))),
  );
}

/** Label sets recur across queries, and serialising them costs more than reading the samples. */
const KEYS = new WeakMap<Labels, string>();
const NAMELESS = new WeakMap<Labels, Labels>();

function remembered<Made>(known: WeakMap<Labels, Made>, labels: Labels, make: () => Made): Made {
  const before = known.get(labels);
  if (before !== undefined) return before;
  const made = make();
  known.set(labels, made);
  return made;
}

/** A vector of the series that have any value. */
export function vectorOf(series: readonly VectorSeries[]): Outcome {
  return { kind: 'vector', series: series.filter(hasValues) };
}

export function hasValues({ values }: VectorSeries): boolean {
  return values.some((value) => value !== undefined);
}

/** Applies pending name removals. */
export function withFinalLabels(series: readonly VectorSeries[]): VectorSeries[] {
  return distinct(
    series.map((one) =>
      one.dropsName ? { labels: withoutName(one.labels), values: one.values } : one,
    ),
  );
}

/**
 * Joins series with the same labels.
 * @throws {QueryError} if two of them have a value at the same step
 */
export function distinct(series: readonly VectorSeries[]): VectorSeries[] {
  const found: VectorSeries[] = [];
  // Two maps of indices, because a prefixed key would be copied and hashed in every query.
  const [named, nameless] = [new Map<string, number>(), new Map<string, number>()];
  for (const one of series) {
    const indices = one.dropsName ? nameless : named;
    const key = keyOf(one.labels);
    const index = indices.get(key);
    if (index === undefined) indices.set(key, found.push(one) - 1);
    else {
      const known = found[index] as VectorSeries;
      found[index] = { ...known, values: joined(known.values, one.values) };
    }
  }
  return found;
}

function joined(first: Column, second: Column): Column {
  return first.map((value, step) => {
    if (value === undefined || second[step] === undefined) return value ?? second[step];
    throw new QueryError(
      'The result has multiple series with the same labels: keep a distinguishing label',
    );
  });
}

/** Sets a label, or removes it if the value is empty. */
export function withLabel(labels: Labels, name: string, value: string): Labels {
  const others = Object.entries(labels).filter(([label]) => label !== name);
  return Object.fromEntries(value === '' ? others : [...others, [name, value]]);
}

/** A missing label is empty. */
export function labelValue(labels: Labels, name: string): string {
  const value = labels[name];
  // Inherited properties, such as `constructor`, are not strings.
  return typeof value === 'string' ? value : '';
}

/** @throws {QueryError} for an empty name, or one decoded from invalid UTF-8 */
export function assertLabelName(name: string): void {
  if (name !== '' && !name.includes('\uFFFD')) return;
  throw new QueryError(`Invalid label name ${JSON.stringify(name)}`);
}

export function emptyColumn(steps: number): (number | undefined)[] {
  return Array<number | undefined>(steps).fill(undefined);
}

/** Groups series by the key of their grouping labels. */
export function groupBy(
  series: readonly VectorSeries[],
  grouping: Grouping,
): Map<string, VectorSeries[]> {
  const groups = new Map<string, VectorSeries[]>();
  // A single group, as in sum(…), needs no label lookups.
  const only = grouping.isOnly && grouping.labels.length === 0 ? keyOf({}) : undefined;
  for (const one of series) {
    const key = only ?? keyOf(pick(one.labels, grouping));
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [one]);
    else group.push(one);
  }
  return groups;
}
