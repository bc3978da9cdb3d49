import { DAY_MS, HOUR_MS, MINUTE_MS } from '../duration';
import { type Baseline, newBaseline, type Rise, type Sample } from './baseline-state';
import { HISTORY_DAYS, withLevel } from './level-history';

export const LEARNING_MS = 25 * MINUTE_MS;

const BLOCK_MS = 5 * MINUTE_MS;
const BLOCKS_HELD = 2;
const BLOCKS_RECENT = 12;
const HOURS_MAX = HISTORY_DAYS * 24 + 3;
/** A rise ends when the value falls below this share of its peak, or has had no new peak this long. */
const REVERSAL = 0.9;
const STALL_MS = 30 * MINUTE_MS;

export function isLearned({ learnedMs, recent, history }: Baseline): boolean {
  return learnedMs >= LEARNING_MS && recent.length + history.length > 0;
}

/** The baseline of a value that has always been `level`. */
export function constantBaseline(
  direction: Baseline['direction'],
  level: number,
  wallMs: number,
): Baseline {
  return withLevels({ ...newBaseline(direction), learnedMs: LEARNING_MS }, [level], wallMs);
}

/** Adds a sample to the block in progress. Blocks are held for as long as the value is away. */
export function withSample(before: Baseline, { value, elapsedMs, wallMs }: Sample): Baseline {
  const mildest = before.direction === 'below' ? Math.max : Math.min;
  const level = mildest(before.level ?? value, value);
  const blockMs = before.blockMs + elapsedMs;
  if (blockMs < BLOCK_MS) return { ...before, level, blockMs };
  const held = [...before.held, level];
  const released = before.departure === null ? held.splice(0, held.length - BLOCKS_HELD) : [];
  return withLevels(
    { ...before, level: null, blockMs: blockMs % BLOCK_MS, held },
    released,
    wallMs,
  );
}

/**
 * Learns a value that accumulates. A rise counts only once it has ended, because the range would
 * otherwise follow a slow one for ever.
 */
export function withGrowth(before: Baseline, sample: Sample, isLearning: boolean): Baseline {
  const { value, wallMs } = sample;
  const rise = before.rise && continued(before.rise, sample);
  const levels = [...(isLearning ? [value] : []), ...(rise === null ? [before.rise?.peak] : [])];
  const next = { ...before, rise: rise ?? { from: value, peak: value, roseMs: 0, stalledMs: 0 } };
  return withLevels(
    next,
    levels.filter((level) => level !== undefined),
    wallMs,
  );
}

function continued(rise: Rise, { value, elapsedMs }: Sample): Rise | null {
  const stalledMs = rise.stalledMs + elapsedMs;
  if (value <= rise.peak)
    return value < rise.peak * REVERSAL || stalledMs >= STALL_MS ? null : { ...rise, stalledMs };
  const roseMs = rise.peak === rise.from ? elapsedMs : rise.roseMs + stalledMs;
  return { from: rise.from, peak: value, roseMs, stalledMs: 0 };
}

function withLevels(before: Baseline, levels: readonly number[], wallMs: number): Baseline {
  if (levels.length === 0) return before;
  const isGrowth = before.direction === 'growth';
  const period = Math.floor(wallMs / (isGrowth ? DAY_MS : HOUR_MS));
  const spansMax = isGrowth ? HISTORY_DAYS : HOURS_MAX;
  return {
    ...before,
    recent: isGrowth ? [] : [...before.recent, ...levels].slice(-BLOCKS_RECENT),
    history: levels.reduce((all, level) => withLevel(all, period, level, spansMax), before.history),
  };
}
