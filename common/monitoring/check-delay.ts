import type { ResultState } from '@/common/base/check-state';
import { formatDuration, parseDuration } from '@/common/base/duration';

/** How long a change of results must last until it counts, as Netdata's `delay` has it. */
export interface CheckDelay {
  /** For the worse. */
  readonly upMs: number;
  /** For the better. */
  readonly downMs: number;
  /** By which both grow each time that results change again too soon. */
  readonly multiplier: number;
  readonly maxMs: number;
}

/** The last change of results, whether it counts or not. Times are monotonic. */
export interface ResultTurn {
  readonly state: ResultState;
  /** What the delays are multiplied by. */
  readonly growth: number;
  /** From when on it counts. */
  readonly countsNowMs: number;
  /** A change before that is one too soon. */
  readonly calmNowMs: number;
}

const RANKS: Readonly<Record<ResultState, number>> = { ok: 0, unknown: 1, warning: 2, critical: 3 };

/** @param before null for a check without results; that counts as ok */
export function turnAfter(
  before: ResultTurn | null,
  state: ResultState,
  { upMs, downMs, multiplier, maxMs }: CheckDelay,
  nowMs: number,
): ResultTurn {
  if (before?.state === state) return before;
  const calmMs = before?.calmNowMs ?? nowMs;
  // No more than it takes to come to the maximum, or it would grow without end.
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
 * Reads `up 1m down 15m multiplier 1.5 max 1h`. What is left out is no delay, no growth, and as the
 * maximum the longer delay after it has grown once.
 * @returns for anything else what is expected
 */
export function readDelay(text: string): CheckDelay | string {
  const { up = '0', down = '0', multiplier: factor = '1', max } = FORM.exec(text)?.groups ?? {};
  const [upMs, downMs, multiplier] = [msOf(up), msOf(down), Number(factor)];
  const longestMs = Math.max(upMs, downMs);
  const maxMs = max === undefined ? longestMs * multiplier : msOf(max);
  // Of what is no number nothing of this holds.
  const isSound = longestMs > 0 && multiplier >= 1 && maxMs >= longestMs && maxMs <= DELAY_MS_MAX;
  if (isSound) return { upMs, downMs, multiplier, maxMs };
  return 'expected a delay such as up 1m down 15m multiplier 1.5 max 1h, with max between the longer delay and 7d';
}

function msOf(text: string): number {
  return text === '0' ? 0 : (parseDuration(text) ?? Number.NaN);
}
