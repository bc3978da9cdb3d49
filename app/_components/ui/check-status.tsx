import type { CheckState } from '@/common/base/check-state';
import { Status, type StatusKind } from './status';

export const CHECK_STATUS: Readonly<Record<CheckState, { kind: StatusKind; word: string }>> = {
  ok: { kind: 'ok', word: 'OK' },
  warning: { kind: 'warning', word: 'Warning' },
  critical: { kind: 'critical', word: 'Critical' },
  unknown: { kind: 'unknown', word: 'Unknown' },
  stale: { kind: 'stale', word: 'Stale' },
  // A pending check may have run: its first result can still be a soft state.
  pending: { kind: 'pending', word: 'Pending' },
};

interface CheckStatusProps {
  readonly state: CheckState;
  /** The node is stale, so this is the last known state. */
  readonly isOld?: boolean;
}

/** A check's current or last reported state. */
export function CheckStatus({ state, isOld = false }: CheckStatusProps) {
  const { kind, word } = CHECK_STATUS[state];
  return isOld ? <Status kind="stale" word={`was ${word}`} /> : <Status kind={kind} word={word} />;
}
