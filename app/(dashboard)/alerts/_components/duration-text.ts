const UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1_000],
] as const;

/** Formats a duration for `parseDuration`: `1h30m`; empty for zero. */
export function durationText(durationMs: number): string {
  let restMs = durationMs;
  return UNITS.map(([unit, unitMs]) => {
    const whole = Math.floor(restMs / unitMs);
    restMs -= whole * unitMs;
    return whole === 0 ? '' : `${whole}${unit}`;
  }).join('');
}
