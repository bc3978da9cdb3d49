import { QueryError } from '../graphite/query-error';
import { ARITHMETIC, COMPARISONS, SET_OPERATORS } from './operators';
import type { Grouping, Operation } from './syntax';
import {
  distinct,
  emptyColumn,
  groupBy,
  keyOf,
  type Labels,
  labelValue,
  type Outcome,
  pick,
  type Spend,
  type VectorSeries,
  vectorOf,
  withFinalLabels,
  withLabel,
  withoutName,
} from './vector';

/** Yields undefined where a comparison filters the value out. */
type Pair = (left: number, right: number) => number | undefined;

/** Applies a binary operator whose operand types are already checked. @throws {QueryError} */
export function operate(
  operation: Operation,
  left: Outcome,
  right: Outcome,
  spend: Spend,
): Outcome {
  if (left.kind === 'scalar') {
    const pair = pairing(operation, 'right');
    if (right.kind === 'vector') {
      return withScalar(operation, right.series, (value, step) =>
        pair(left.values[step] as number, value),
      );
    }
    const values = left.values.map((value, step) => pair(value, right.values[step] as number));
    return { kind: 'scalar', values: values as number[] };
  }
  if (right.kind === 'scalar') {
    const pair = pairing(operation, 'left');
    return withScalar(operation, left.series, (value, step) =>
      pair(value, right.values[step] as number),
    );
  }
  if (SET_OPERATORS.has(operation.operator))
    return combineSets(operation, left.series, right.series);
  return match(operation, withFinalLabels(left.series), withFinalLabels(right.series), spend);
}

/** @param keep the operand whose value passes a filtering comparison */
function pairing({ operator, isBool }: Operation, keep: 'left' | 'right'): Pair {
  const compare = COMPARISONS.get(operator);
  if (compare === undefined) return ARITHMETIC.get(operator) as Pair;
  if (isBool) return (left, right) => Number(compare(left, right));
  return (left, right) => {
    if (!compare(left, right)) return undefined;
    return keep === 'left' ? left : right;
  };
}

/** A filtering comparison keeps the metric name. */
function isFilter({ operator, isBool }: Operation): boolean {
  return COMPARISONS.has(operator) && !isBool;
}

function withScalar(
  operation: Operation,
  series: readonly VectorSeries[],
  compute: (value: number, step: number) => number | undefined,
): Outcome {
  return vectorOf(
    series.map(({ labels, values, dropsName }) => ({
      labels,
      dropsName: dropsName || !isFilter(operation),
      values: values.map((value, step) => (value === undefined ? undefined : compute(value, step))),
    })),
  );
}

function match(
  operation: Operation,
  left: readonly VectorSeries[],
  right: readonly VectorSeries[],
  spend: Spend,
): Outcome {
  const isSwapped = operation.group?.side === 'right';
  const [many, one] = isSwapped ? [right, left] : [left, right];
  const written = pairing(operation, 'left');
  const pair: Pair = isSwapped ? (value, partner) => written(partner, value) : written;
  const candidates = groupBy(one, operation.matching);
  const found: VectorSeries[] = [];
  for (const [key, group] of groupBy(many, operation.matching)) {
    const others = candidates.get(key);
    if (others === undefined) continue;
    const partners = partnersOf(operation, group, others);
    for (const series of group) {
      for (const [partner, values] of paired(series, partners, pair, spend)) {
        found.push({ labels: resultLabels(operation, series.labels, partner.labels), values });
      }
    }
  }
  return vectorOf(distinct(found));
}

/** The series of the "one" side at each step. @throws {QueryError} if a match is ambiguous */
function partnersOf(
  operation: Operation,
  group: readonly VectorSeries[],
  others: readonly VectorSeries[],
): (VectorSeries | undefined)[] {
  return (group[0]?.values ?? []).map((_, step) => {
    const isPresent = ({ values }: VectorSeries) => values[step] !== undefined;
    const partner = others.find(isPresent);
    const first = partner && group.find(isPresent);
    if (first === undefined) return undefined;
    const isUnique = operation.group !== undefined || first === group.findLast(isPresent);
    if (isUnique && partner === others.findLast(isPresent)) return partner;
    throw new QueryError(
      `Multiple series on one side of ${operation.operator} have the same matching labels: add a distinguishing label to on(…), use group_left or group_right for the side with many series, or aggregate them`,
      operation.at,
    );
  });
}

/** One column for each partner, since `group_left` may copy different labels from each. */
function paired(
  { values }: VectorSeries,
  partners: readonly (VectorSeries | undefined)[],
  pair: Pair,
  spend: Spend,
) {
  const columns = new Map<VectorSeries, (number | undefined)[]>();
  for (let step = 0; step < values.length; step++) {
    const [value, partner] = [values[step], partners[step]];
    if (value === undefined || partner === undefined) continue;
    let column = columns.get(partner);
    if (column === undefined) {
      if (columns.size > 0) spend(values.length);
      column = emptyColumn(values.length);
      columns.set(partner, column);
    }
    column[step] = pair(value, partner.values[step] as number);
  }
  return columns;
}

function resultLabels(operation: Operation, own: Labels, partner: Labels): Labels {
  const { matching, group } = operation;
  const labels = isFilter(operation) ? own : withoutName(own);
  if (group !== undefined) {
    return group.labels.reduce(
      (all, name) => withLabel(all, name, labelValue(partner, name)),
      labels,
    );
  }
  return Object.fromEntries(
    Object.entries(labels).filter(([name]) => matching.labels.includes(name) === matching.isOnly),
  );
}

/** `and` keeps series with a match on the right, `unless` those without, `or` adds the unmatched. */
function combineSets(
  { operator, matching }: Operation,
  left: readonly VectorSeries[],
  right: readonly VectorSeries[],
): Outcome {
  if (operator !== 'or') return vectorOf(filtered(matching, left, right, operator === 'and'));
  return vectorOf(distinct([...left, ...filtered(matching, right, left, false)]));
}

function filtered(
  matching: Grouping,
  series: readonly VectorSeries[],
  by: readonly VectorSeries[],
  isWanted: boolean,
): VectorSeries[] {
  const present = new Map<string, boolean[]>();
  for (const [key, group] of groupBy(by, matching)) {
    const steps = group[0]?.values ?? [];
    present.set(
      key,
      steps.map((_, step) => group.some(({ values }) => values[step] !== undefined)),
    );
  }
  return series.map((one) => {
    const steps = present.get(keyOf(pick(one.labels, matching)));
    const values = one.values.map((value, step) =>
      (steps?.[step] ?? false) === isWanted ? value : undefined,
    );
    return { ...one, values };
  });
}
