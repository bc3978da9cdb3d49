import { rankOf } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { Output, Paint } from '../output';

/** A symbol and label for each state, so that colour is never the only indicator. */
const MARKS: Record<CheckState, { readonly shape: string; readonly paint: Paint }> = {
  critical: { shape: '▲', paint: 'red' },
  warning: { shape: '◆', paint: 'yellow' },
  unknown: { shape: '?', paint: 'yellow' },
  stale: { shape: '◇', paint: 'yellow' },
  pending: { shape: '◌', paint: 'cyan' },
  ok: { shape: '●', paint: 'green' },
};

export function checkStateText(state: CheckState, out: Output): string {
  const { shape, paint } = MARKS[state];
  return out.paint(paint, `${shape} ${state}`);
}

/** A check whose last result is an unconfirmed failure does not read as OK. */
export function reportStateText({ state, soft }: CheckReport, out: Output): string {
  const isRetrying = state === 'ok' && soft !== null;
  return isRetrying ? out.paint('yellow', '◐ retrying') : checkStateText(state, out);
}

/** `▲ 1 critical  ● 22 ok  ○ 1 not applicable` */
export function checkCountsText(checks: readonly CheckReport[], out: Output): string {
  const own = checks.filter(({ applies }) => applies);
  const parts = Object.entries(MARKS).flatMap(([state, { shape, paint }]) => {
    const count = own.filter((check) => check.state === state).length;
    return count === 0 ? [] : [out.paint(paint, `${shape} ${count} ${state}`)];
  });
  const retrying = own.filter(({ state, soft }) => state === 'ok' && soft !== null).length;
  if (retrying > 0) parts.push(out.paint('yellow', `(${retrying} of them retrying)`));
  const others = checks.length - own.length;
  if (others > 0) parts.push(out.paint('dim', `○ ${others} not applicable`));
  return parts.length === 0 ? 'no checks' : parts.join('  ');
}

/** Most severe first, then by name. Inapplicable checks come last. */
export function byUrgency(left: CheckReport, right: CheckReport): number {
  if (left.applies !== right.applies) return left.applies ? -1 : 1;
  const order = rankOf(left.state) - rankOf(right.state);
  return order || Number(!left.soft) - Number(!right.soft) || left.id.localeCompare(right.id);
}

/** The first line of the output, with status details. */
export function checkNote({
  applies,
  reason,
  output,
  soft,
  attempts,
  isFlapping,
}: CheckReport): string {
  if (!applies) return reason;
  const notes: string[] = [];
  if (soft !== null) {
    notes.push(`unconfirmed ${soft.state}`);
    if (soft.attempt < attempts) notes.push(`attempt ${soft.attempt} of ${attempts}`);
  }
  if (isFlapping) notes.push('flapping');
  const [line = ''] = output.split('\n');
  return notes.length === 0 ? line : `[${notes.join(', ')}] ${line}`;
}
