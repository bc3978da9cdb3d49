import type { Unit } from '@/common/base/metric';
import type { Expression } from './parse-target';

/** What comes out of a function whatever goes in. */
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
 * The unit of what a target comes to: that of its metrics, unless a function makes another one of it.
 * @param metrics the unit of the metrics below it; undefined where they have several
 */
export function unitOfTarget(target: Expression, metrics: Unit | undefined): Unit {
  if (target.kind !== 'call') return metrics ?? 'count';
  const fixed = Object.hasOwn(FIXED, target.name) ? FIXED[target.name] : undefined;
  if (fixed !== undefined) return fixed;
  const [first] = target.arguments;
  const below = first === undefined ? 'count' : unitOfTarget(first.value, metrics);
  return target.name === 'perSecond' ? (PER_SECOND[below] ?? 'per-second') : below;
}
