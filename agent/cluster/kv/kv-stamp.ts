/** Digits of base 36 that hold any moment up to the year 9999, and how many writes of one millisecond. */
const TIME_DIGITS = 10;
const COUNT_DIGITS = 3;
const COUNT_MAX = 36 ** COUNT_DIGITS - 1;

/** The form of a stamp: a time and a count. */
export const KV_STAMP = /^[0-9a-z]{13}$/;

/**
 * When a value was written, by a hybrid logical clock (Kulkarni et al., 2014) for each key: the wall
 * clock, or just behind the value that it takes the place of where that seems to be of later. So
 * whoever has seen a value writes after it, whatever the clocks say.
 * @returns a text that sorts as the writes do
 */
export function nextStamp(wallMs: number, before: string | undefined): string {
  const now = stampText(Math.floor(wallMs), 0);
  if (before === undefined || before < now) return now;
  const count = Number.parseInt(before.slice(TIME_DIGITS), 36);
  return count < COUNT_MAX
    ? stampText(stampMs(before), count + 1)
    : stampText(stampMs(before) + 1, 0);
}

/** Milliseconds since the epoch, by the clock of whoever wrote. */
export function stampMs(stamp: string): number {
  return Number.parseInt(stamp.slice(0, TIME_DIGITS), 36);
}

function stampText(atMs: number, count: number): string {
  const digits = (value: number, width: number) => value.toString(36).padStart(width, '0');
  return digits(atMs, TIME_DIGITS) + digits(count, COUNT_DIGITS);
}
