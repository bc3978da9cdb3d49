import { expect, test } from 'vitest';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { bytesOf, notificationStateOf } from '@/common/node/delivery/notification-state';
import { checkOf, START_MS } from '../../../common/alerting/engine/fleet';

/** Each incident has one check and ten notified channels. */
function savedWith(incidents: number): SavedAlerts {
  const ids = Array.from({ length: incidents }, (_, at) => String(at + 1));
  const channelIds = Array.from({ length: 10 }, (_, at) => `channel-${at}`);
  const conditionOf = (id: string) =>
    checkOf(`node-${id}`, 'linux.disks', 'critical', { text: 'é'.repeat(500) });
  return {
    endedSilenceIds: [],
    lastNumber: incidents,
    incidents: ids.map((id) => ({
      ...{ id, cause: 'check:linux.disks', title: id, severity: 'critical', ack: null },
      ...{ openedMs: START_MS, joinedMs: START_MS, closedMs: null, waitingMs: null },
      isSettled: false,
      subjects: [
        { condition: conditionOf(id), changedMs: START_MS, worst: 'critical', isGone: false },
      ],
    })),
    told: ids.flatMap((incidentId) =>
      channelIds.map((channelId) => ({
        ...{ channelId, incidentId, messages: 1, takenBy: null, lastMs: START_MS },
        subjects: { [conditionOf(incidentId).key]: { severity: 'critical', isFlapping: false } },
      })),
    ),
    channels: channelIds.map((channelId) => ({ channelId, sentMs: [START_MS] })),
  };
}

test('the notification state sent to agents fits in a frame even with many channels', () => {
  const part = notificationStateOf(savedWith(500), ({ nodeId }) => nodeId !== 'node-499', 300_000);
  expect(bytesOf(part)).toBeLessThan(310_000);
  expect(part.incidents.slice(0, 2).map(({ id }) => id)).toEqual(['500', '498']);
  expect(part.told).toHaveLength(10 * part.incidents.length);
});
