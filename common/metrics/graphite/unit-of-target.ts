import type { Unit } from '@/common/base/metric';
import type { Expression } from './parse-target';

/** Functions with a fixed result unit. */
const FIXED: Readonly<Record<string, Unit>> = {
  asPercent: 'percent',
  pct: 'percent',
  countSeries: 'count',
  divideSeries: 'ratio',
  multiplySeries: 'count',
};

const PER_SECOND: Readonly<Partial<Record<Unit, Unit>>> = {
  bytes: 'bytes/s',
  count: 'per-second',
  seconds: 'ratio',
};

/**
 * A target's unit: that of its metrics, unless a function changes it.
 * @param metrics the input metrics' unit; undefined if mixed
 */
export function unitOfTarget(target: Expression, metrics: Unit | undefined): Unit {
  if (target.kind !== 'call') return metrics ?? 'count';
  const fixed = Object.hasOwn(FIXED, target.name) ? FIXED[target.name] : undefined;
  if (fixed !== undefined) return fixed;
  const [first] = target.arguments;
  const below = first === undefined ? 'count' : unitOfTarget(first.value, metrics);
  return target.name === 'perSecond' ? (PER_SECOND[below] ?? 'per-second') : below;
}
