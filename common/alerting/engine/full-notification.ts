import type { AlertMessage } from '../alert-message';
import type { AlertSettings } from './alert-settings';
import type { Incident } from './incident';
import { writeMessage } from './message-writer';
import { OpenIncident } from './open-incident';
import { displayName } from './parents';

/**
 * The complete notification for a channel that does not know the incident.
 * @param incident with its subjects at that time
 */
export function fullNotification(
  incident: Incident,
  settings: Pick<AlertSettings, 'source' | 'fleet'>,
  nowMs: number,
): AlertMessage {
  const channelId = 'retold';
  const open = OpenIncident.from({ ...incident, ack: null, closedMs: null });
  const ledger = open.notificationLogOf(channelId);
  const all = [...open.subjects.values()];
  const subjects = all.filter(({ condition }) => !condition.isUnreachable);
  const children = all.filter(({ condition }) => condition.isUnreachable);
  for (const { condition } of subjects) ledger.record(condition.key, condition);
  const changes = subjects.map((subject) => ({ subject, from: undefined }));
  const isDown = ({ kind, severity }: (typeof subjects)[number]['condition']) =>
    kind === 'node' && severity === 'critical';
  return writeMessage(
    [
      {
        incident: open,
        kind: 'problem',
        changes,
        dueMs: nowMs,
        earliestMs: nowMs,
        isUrgent: false,
      },
    ],
    {
      channelId,
      nowMs,
      settings,
      notes: [],
      behind: () => children.map(({ condition }) => displayName(condition)).sort(),
      nodesDown: all.filter(({ condition }) => isDown(condition)).length,
    },
  );
}
