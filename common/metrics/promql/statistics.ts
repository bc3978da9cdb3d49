/** Statistics over `values[begin..end)`, which must not be empty. NaN is treated as in Prometheus. */
type Values = ArrayLike<number>;

/** Neumaier's compensated sum. */
export function sum(values: Values, begin = 0, end = values.length): number {
  let total = 0;
  let lost = 0;
  // `| 0` moves V8's type checks out of the loop.
  for (let index = begin | 0, after = end | 0; index < after; index++) {
    const value = values[index] as number;
    const next = total + value;
    lost += Math.abs(total) >= Math.abs(value) ? total - next + value : value - next + total;
    total = next;
  }
  return Number.isFinite(total) ? total + lost : total;
}

export function mean(values: Values, begin = 0, end = values.length): number {
  const total = sum(values, begin, end);
  return Number.isFinite(total) ? total / (end - begin) : meanOfParts(values, begin, end);
}

/** The sum may overflow where the mean does not. */
function meanOfParts(values: Values, begin: number, end: number): number {
  const length = end - begin;
  return sum(Array.from({ length }, (_, at) => (values[begin + at] as number) / length));
}

/** Welford's population variance. */
export function variance(values: Values, begin = 0, end = values.length): number {
  let average = 0;
  let squares = 0;
  for (let index = begin; index < end; index++) {
    const value = values[index] as number;
    const delta = value - average;
    average += delta / (index - begin + 1);
    squares += delta * (value - average);
  }
  return squares / (end - begin);
}

/** NaN only if all values are. */
export function minimum(values: Values, begin = 0, end = values.length): number {
  let least = Number.NaN;
  for (let index = begin; index < end; index++) {
    const value = values[index] as number;
    if (value < least || Number.isNaN(least)) least = value;
  }
  return least;
}

/** NaN only if all values are. */
export function maximum(values: Values, begin = 0, end = values.length): number {
  let most = Number.NaN;
  for (let index = begin; index < end; index++) {
    const value = values[index] as number;
    if (value > most || Number.isNaN(most)) most = value;
  }
  return most;
}

/** Interpolates between the nearest values. NaN ranks lowest. */
export function quantile(rank: number, values: Values): number {
  if (!(rank >= 0 && rank <= 1)) return rank * Number.POSITIVE_INFINITY;
  const sorted = Float64Array.from(values).sort();
  const { length } = sorted;
  // Sorting puts NaN last, so indices are rotated.
  const numbers = sorted.findLastIndex((value) => !Number.isNaN(value)) + 1;
  const at = (index: number) => sorted[(index + numbers) % length] as number;
  const position = rank * (length - 1);
  const lower = Math.floor(position);
  const weight = position - lower;
  return at(lower) * (1 - weight) + at(Math.min(length - 1, lower + 1)) * weight;
}

/** Orders values ascending (1) or descending (-1), with NaN last. */
export function compareValues(direction: 1 | -1, a = Number.NaN, b = Number.NaN): number {
  return direction * (a - b) || Number(Number.isNaN(a)) - Number(Number.isNaN(b));
}
