/** Base-36 digits for times up to the year 9999, and for the per-millisecond counter. */
const TIME_DIGITS = 10;
const COUNT_DIGITS = 3;
const COUNT_MAX = 36 ** COUNT_DIGITS - 1;

/** The stamp format: a time and a counter. */
export const KV_STAMP = /^[0-9a-z]{13}$/;

/**
 * A per-key hybrid logical clock (Kulkarni et al., 2014): the wall clock, or just after the
 * replaced value's stamp. A write therefore follows every value that its writer saw.
 * @returns text that sorts in write order
 */
export function nextStamp(wallMs: number, before: string | undefined): string {
  const now = stampText(Math.floor(wallMs), 0);
  if (before === undefined || before < now) return now;
  const count = Number.parseInt(before.slice(TIME_DIGITS), 36);
  return count < COUNT_MAX
    ? stampText(stampMs(before), count + 1)
    : stampText(stampMs(before) + 1, 0);
}

/** Milliseconds since the epoch, by the writer's clock. */
export function stampMs(stamp: string): number {
  return Number.parseInt(stamp.slice(0, TIME_DIGITS), 36);
}

function stampText(atMs: number, count: number): string {
  const digits = (value: number, width: number) => value.toString(36).padStart(width, '0');
  return digits(atMs, TIME_DIGITS) + digits(count, COUNT_DIGITS);
}
