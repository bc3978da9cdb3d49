import type { ResultState } from '@/common/base/check-state';
import { formatDuration, parseDuration } from '@/common/base/duration';

/** How long a changed result must persist to take effect, like Netdata's `delay`. */
export interface CheckDelay {
  /** Delay for a worse state. */
  readonly upMs: number;
  /** Delay for a better state. */
  readonly downMs: number;
  /** Multiplies both delays each time the result changes again too soon. */
  readonly multiplier: number;
  readonly maxMs: number;
}

/** The last result change, confirmed or not. Times are monotonic. */
export interface ResultTransition {
  readonly state: ResultState;
  /** Current delay multiplier. */
  readonly growth: number;
  /** When the change takes effect. */
  readonly countsNowMs: number;
  /** Another change before this time increases the delays. */
  readonly calmNowMs: number;
}

const RANKS: Readonly<Record<ResultState, number>> = { ok: 0, unknown: 1, warning: 2, critical: 3 };

/** @param before null for a check without results, which counts as OK */
export function nextTransition(
  before: ResultTransition | null,
  state: ResultState,
  { upMs, downMs, multiplier, maxMs }: CheckDelay,
  nowMs: number,
): ResultTransition {
  if (before?.state === state) return before;
  const calmMs = before?.calmNowMs ?? nowMs;
  // Cap the multiplier at the value that reaches the maximum delay.
  const growth = nowMs < calmMs ? Math.min((before?.growth ?? 1) * multiplier, maxMs) : 1;
  const steps = RANKS[state] - RANKS[before?.state ?? 'ok'];
  const delayMs = steps === 0 ? 0 : steps > 0 ? upMs : downMs;
  const countsNowMs = nowMs + Math.min(maxMs, delayMs * growth);
  return { state, growth, countsNowMs, calmNowMs: Math.max(calmMs, countsNowMs) };
}

/** `up 1 min down 15 min multiplier 1.5 max 1 h` */
export function delayText({ upMs, downMs, multiplier, maxMs }: CheckDelay): string {
  const [up, down, max] = [upMs, downMs, maxMs].map(formatDuration);
  return `up ${up} down ${down} multiplier ${multiplier} max ${max}`;
}

const FORM =
  /^(?:up (?<up>\S+) ?)?(?:down (?<down>\S+) ?)?(?:multiplier (?<multiplier>[\d.]+) ?)?(?:max (?<max>\S+))?$/;
const DELAY_MS_MAX = 7 * 86_400_000;

/**
 * Parses `up 1m down 15m multiplier 1.5 max 1h`. Defaults: no delay, multiplier 1, and a maximum of
 * the longer delay times the multiplier.
 * @returns the expected format if the input is invalid
 */
export function readDelay(text: string): CheckDelay | string {
  const { up = '0', down = '0', multiplier: factor = '1', max } = FORM.exec(text)?.groups ?? {};
  const [upMs, downMs, multiplier] = [msOf(up), msOf(down), Number(factor)];
  const longestMs = Math.max(upMs, downMs);
  const maxMs = max === undefined ? longestMs * multiplier : msOf(max);
  // NaN fails all these comparisons.
  const isSound = longestMs > 0 && multiplier >= 1 && maxMs >= longestMs && maxMs <= DELAY_MS_MAX;
  if (isSound) return { upMs, downMs, multiplier, maxMs };
  return 'expected a delay such as up 1m down 15m multiplier 1.5 max 1h, with max between the longer delay and 7d';
}

function msOf(text: string): number {
  return text === '0' ? 0 : (parseDuration(text) ?? Number.NaN);
}
