export const SECOND_MS = 1_000;
export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;
export const DAY_MS = 86_400_000;

const UNITS_MS = {
  ms: 1,
  s: SECOND_MS,
  m: MINUTE_MS,
  h: HOUR_MS,
  d: DAY_MS,
  w: 7 * DAY_MS,
} as const;

/** Describes the accepted format in error messages. */
export const DURATION_FORM = 'a duration such as 10s, 5m, 1h30m or 7d';

/**
 * @param text one or more numbers with `ms`, `s`, `m`, `h`, `d` or `w`, the largest first: `1h30m`
 * @returns milliseconds, or `undefined` when `text` is something else
 */
export function parseDuration(text: string): number | undefined {
  const trimmed = text.trim();
  if (!/^(?:\d{1,9}(?:\.\d{1,3})?(?:ms|s|m|h|d|w))+$/.test(trimmed)) return undefined;
  let totalMs = 0;
  let smallestMs = Number.POSITIVE_INFINITY;
  for (const [, amount, unit] of trimmed.matchAll(/([\d.]+)(ms|s|m|h|d|w)/g)) {
    const unitMs = UNITS_MS[unit as keyof typeof UNITS_MS];
    if (unitMs >= smallestMs) return undefined;
    smallestMs = unitMs;
    totalMs += Number(amount) * unitMs;
  }
  return totalMs;
}

const UNIT_WORD = /^(?:sec(?:ond)?|min(?:ute)?|h(?:ou)?r|day|week)s?$/;

/** A duration in a configuration file: also `5 min`, `1 hour 30 minutes` and bare seconds. */
export function parseConfiguredDuration(value: unknown): number | undefined {
  if (typeof value !== 'string' && typeof value !== 'number') return undefined;
  const text = String(value).trim();
  if (/^[\d.]+$/.test(text)) return parseDuration(`${text}s`);
  return parseDuration(
    text.replace(/ ?([a-z]+) ?/g, (_, unit: string) =>
      UNIT_WORD.test(unit) ? unit.charAt(0) : unit,
    ),
  );
}

const STEPS = [
  ['d', 86_400],
  ['h', 3_600],
  ['min', 60],
  ['s', 1],
] as const;

/**
 * Human-readable, in at most two units: `0.4 ms`, `850 ms`, `12 s`, `3 min 20 s`, `2 h`, `3 d 4 h`.
 * @param durationMs the sign is ignored
 */
export function formatDuration(durationMs: number): string {
  const ms = Math.abs(durationMs);
  if (ms < 10) return `${Number(ms.toFixed(1))} ms`;
  if (ms < 999.5) return `${Math.round(ms)} ms`;
  const seconds = Math.round(ms / 1_000);
  const step = STEPS.findIndex(([, size]) => seconds >= size);
  const [unit, size] = STEPS[step] ?? ['s', 1];
  const next = STEPS[step + 1];
  const head = `${Math.floor(seconds / size)} ${unit}`;
  if (next === undefined) return head;
  const rest = Math.floor((seconds % size) / next[1]);
  return rest === 0 ? head : `${head} ${rest} ${next[0]}`;
}

/** Relative time in one unit: `now`, `12 s ago`, `3 min ago`, `2 d ago`, `in 5 s`. */
export function formatAgo(atMs: number, nowMs: number): string {
  const seconds = Math.round((nowMs - atMs) / 1_000);
  if (seconds === 0) return 'now';
  const [unit, size] = STEPS.find(([, step]) => Math.abs(seconds) >= step) ?? ['s', 1];
  const amount = `${Math.floor(Math.abs(seconds) / size)} ${unit}`;
  return seconds < 0 ? `in ${amount}` : `${amount} ago`;
}
