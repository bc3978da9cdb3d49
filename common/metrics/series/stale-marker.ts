/**
 * Sample values with a special meaning. Prometheus marks the end of a series with a NaN payload, which
 * JavaScript does not preserve, so otherwise unused finite values stand in for it, NaN and infinities.
 * Reports and stores carry them like any number. Only PromQL and remote write interpret them.
 */
import type { Samples } from './samples';

export const STALE_MARKER = -1.797693134862e308;
const NAN_MARKER = -1.797693134861e308;
const INFINITY_MARKER = -1.79769313486e308;
const NEGATIVE_INFINITY_MARKER = -1.797693134859e308;

/** The stale marker in remote write. */
export const STALE_NAN_BITS = 0x7ff0_0000_0000_0002n;

export function isMarker(value: number): boolean {
  return value <= NEGATIVE_INFINITY_MARKER && value >= STALE_MARKER;
}

/** Replaces NaN and infinities with their markers. */
export function toStoredValue(value: number): number {
  if (Number.isFinite(value)) return value;
  if (Number.isNaN(value)) return NAN_MARKER;
  return value > 0 ? INFINITY_MARKER : NEGATIVE_INFINITY_MARKER;
}

/** Restores NaN and infinities. A stale marker stays as it is. */
export function fromStoredValue(value: number): number {
  if (value === NAN_MARKER) return Number.NaN;
  if (value === INFINITY_MARKER) return Number.POSITIVE_INFINITY;
  return value === NEGATIVE_INFINITY_MARKER ? Number.NEGATIVE_INFINITY : value;
}

export function hasMarkers({ values, isMarkerFree }: Samples): boolean {
  if (isMarkerFree) return false;
  // The bundle turns constants into variables, so this hot loop compares with a literal first.
  const { length } = values;
  let index = 0;
  while (index < length && (values[index] as number) > -1e308) index += 1;
  return index < length && values.some(isMarker);
}

/** The samples for charts, rollups and Graphite. Returns its argument if there is no marker. */
export function withoutMarkers(samples: Samples): Samples {
  if (!hasMarkers(samples)) return samples;
  const { times, values } = samples;
  return {
    times: times.filter((_, index) => !isMarker(values[index] as number)),
    values: values.filter((value) => !isMarker(value)),
  };
}
