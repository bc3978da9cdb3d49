import type { CheckState } from '@/common/base/check-state';
import type { MonitorRow } from './monitor-view';

export type ShownMonitorState = CheckState | 'paused' | 'unreachable' | 'flapping' | 'retrying';

/** A monitor's state in lists. It is OK only while its last result is. */
export function shownMonitorState({
  definition,
  status,
  unreachableBehind,
}: MonitorRow): ShownMonitorState {
  if (definition?.paused) return 'paused';
  if (unreachableBehind !== undefined && status?.state !== 'ok') return 'unreachable';
  if (status === null) return 'pending';
  if (status.state === 'ok' && status.isFlapping) return 'flapping';
  // A target that is down stays down while its probing node is being replaced.
  return status.failingSinceMs !== null && status.state !== 'critical' ? 'retrying' : status.state;
}
