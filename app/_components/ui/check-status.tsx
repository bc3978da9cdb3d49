import type { CheckState } from '@/common/base/check-state';
import { type Handling, HEALTH_STATES, lookOf } from '@/common/base/health';
import { Status } from './status';

interface CheckStatusProps {
  readonly state: CheckState;
  readonly handling?: Handling | null | undefined;
  /** The node is stale, so this is the last known state. */
  readonly isOld?: boolean;
  readonly applies?: boolean;
}

/** A check's current or last reported state. */
export function CheckStatus({ state, handling = null, isOld, applies = true }: CheckStatusProps) {
  if (!applies) return <Status kind="pending" word="Not applicable" />;
  if (isOld) return <Status kind="stale" word={`was ${HEALTH_STATES[state].word}`} />;
  return <Status {...lookOf({ state, handling })} />;
}
