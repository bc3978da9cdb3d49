import { rankOf } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';

/** A check state from its start until the next span. */
export interface CheckSpan {
  readonly fromMs: number;
  readonly state: CheckState;
}

interface Change {
  readonly atMs: number;
  readonly from: CheckState | null;
  readonly to: CheckState | null;
}

/**
 * A check's consecutive states, oldest first.
 * @param changes oldest first, since `sinceMs` or only the newest
 * @param now the current status, used alone if nothing changed
 */
export function spansOf(
  changes: readonly Change[],
  now: { readonly state: CheckState; readonly sinceMs: number },
  sinceMs: number,
): CheckSpan[] {
  const [first] = changes;
  const spans: CheckSpan[] = [];
  if (first?.from != null) spans.push({ fromMs: sinceMs, state: first.from });
  for (const { atMs, to } of changes) {
    if (to !== null) spans.push({ fromMs: Math.max(atMs, sinceMs), state: to });
  }
  // A status change may arrive before its event, and changes before the first report have none.
  const last = spans.at(-1);
  if (last === undefined || last.state !== now.state) {
    const fromMs = Math.max(now.sinceMs, last?.fromMs ?? sinceMs, sinceMs);
    spans.push({ fromMs, state: now.state });
  }
  return spans;
}

const OUTAGES: ReadonlySet<string> = new Set([
  'down',
  'stale',
  'left',
  'quarantined',
  'revoked',
  'unwatched',
]);

/**
 * Replaces OK with stale while the node or server was down. Problems remain visible, because agents
 * report them after reconnecting.
 * @param statuses the node's status changes, oldest first
 */
export function withOutages(
  spans: readonly CheckSpan[],
  statuses: readonly { readonly fromMs: number; readonly state: string }[],
): CheckSpan[] {
  const changes: { fromMs: number; state?: CheckState; isOutage?: boolean }[] = [
    ...statuses.map(({ fromMs, state }) => ({ fromMs, isOutage: OUTAGES.has(state) })),
    ...spans,
  ];
  const result: CheckSpan[] = [];
  let current: (typeof changes)[number] | undefined;
  for (const change of changes.sort((a, b) => a.fromMs - b.fromMs)) {
    current = { ...current, ...change };
    const state = current.isOutage && current.state === 'ok' ? 'stale' : current.state;
    if (state !== undefined && state !== result.at(-1)?.state)
      result.push({ fromMs: change.fromMs, state });
  }
  return result;
}

export interface Tick {
  readonly fromMs: number;
  readonly toMs: number;
  /** The worst state; null if unknown. */
  readonly state: CheckState | null;
}

export interface TickWindow {
  readonly fromMs: number;
  readonly toMs: number;
  /** The node's last report. Later states are unknown. */
  readonly knownUntilMs: number;
  readonly ticks: number;
}

/**
 * Divides a period into equal ticks. Each takes its worst state, so brief problems stay visible.
 */
export function ticksOf(
  spans: readonly CheckSpan[],
  { fromMs, toMs, knownUntilMs, ticks }: TickWindow,
): Tick[] {
  const widthMs = (toMs - fromMs) / ticks;
  // Before its first result, a check may not have existed.
  const known = spans.length > 1 && spans[0]?.state === 'pending' ? spans.slice(1) : spans;
  return Array.from({ length: ticks }, (_, index) => {
    const tick = { fromMs: fromMs + index * widthMs, toMs: fromMs + (index + 1) * widthMs };
    return { ...tick, state: worstWithin(known, tick.fromMs, Math.min(tick.toMs, knownUntilMs)) };
  });
}

/** Consecutive ticks with the same state. */
export interface TickRun extends Tick {
  /** Index of the first tick. */
  readonly first: number;
  readonly ticks: number;
}

export function runsOf(ticks: readonly Tick[]): TickRun[] {
  const runs: TickRun[] = [];
  for (const [index, tick] of ticks.entries()) {
    const last = runs.at(-1);
    if (last?.state === tick.state) {
      runs[runs.length - 1] = { ...last, toMs: tick.toMs, ticks: last.ticks + 1 };
    } else runs.push({ ...tick, first: index, ticks: 1 });
  }
  return runs;
}

function worstWithin(spans: readonly CheckSpan[], fromMs: number, toMs: number): CheckState | null {
  let worst: CheckState | null = null;
  if (toMs <= fromMs) return worst;
  for (const [index, { fromMs: beginsMs, state }] of spans.entries()) {
    const endsMs = spans[index + 1]?.fromMs ?? Number.POSITIVE_INFINITY;
    if (beginsMs >= toMs || endsMs <= fromMs) continue;
    if (worst === null || rankOf(state) < rankOf(worst)) worst = state;
  }
  return worst;
}
