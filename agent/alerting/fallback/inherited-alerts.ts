import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { MemberView } from '@/common/fleet/member';
import { notificationStateOf } from '@/common/node/delivery/notification-state';
import { AGENT_NUMBERS } from '@/common/protocol/saved-alerts';
import type { AlertRole } from './alert-role';

/** The members for which this agent notifies while the server still notifies of everything else. */
export function leftOutIdsOf(role: AlertRole): readonly string[] | undefined {
  return role.is === 'tell' ? role.leftOutIds : undefined;
}

/**
 * The alerts that a notifier continues. It leaves out those that a running server may also send.
 * @param rejected the members whose reports a responding server rejects
 */
export function inheritedAlerts(
  saved: SavedAlerts,
  role: AlertRole,
  rejected: readonly MemberView[],
): SavedAlerts {
  const leftOutIds = leftOutIdsOf(role);
  if (leftOutIds !== undefined) {
    return notificationStateOf(
      saved,
      ({ kind, nodeId }) => kind === 'check' && leftOutIds.includes(nodeId ?? ''),
    );
  }
  if (rejected.length === 0) return saved;
  // To the server they are not reporting, which their being alive does not resolve. It does resolve
  // an alert that an agent opened.
  const aliveIds = new Set(
    rejected.filter(({ state }) => state === 'alive').map(({ metadata }) => metadata.id),
  );
  return notificationStateOf(
    saved,
    ({ kind, nodeId }, incidentId) =>
      kind !== 'node' || !aliveIds.has(nodeId ?? '') || Number(incidentId) >= AGENT_NUMBERS.first,
  );
}
