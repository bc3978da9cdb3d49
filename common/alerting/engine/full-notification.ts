import type { AlertMessage } from '../alert-message';
import type { AlertSettings } from './alert-settings';
import type { Incident } from './incident';
import { writeMessage } from './message-writer';
import { OpenIncident } from './open-incident';

/**
 * An incident as whoever knows nothing of it would be told, all at once.
 * @param incident with its subjects as they were then
 */
export function fullNotification(
  incident: Incident,
  settings: Pick<AlertSettings, 'source' | 'fleet'>,
  nowMs: number,
): AlertMessage {
  const channelId = 'retold';
  const open = OpenIncident.from({ ...incident, ack: null, closedMs: null });
  const ledger = open.ledgerOf(channelId);
  const subjects = [...open.subjects.values()];
  for (const { condition } of subjects) ledger.tell(condition.key, condition);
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
      ...{ channelId, nowMs, settings, notes: [] },
      nodesDown: subjects.filter(({ condition }) => isDown(condition)).length,
    },
  );
}
