import { randomUUID } from 'node:crypto';
import type { AlertMessage, MessageSource } from '@/common/alerting/alert-message';

/** A test message with all the fields of a real one. */
export function testMessage(source: MessageSource, by: string, nowMs: number): AlertMessage {
  return {
    id: randomUUID(),
    kind: 'test',
    severity: 'warning',
    createdMs: nowMs,
    source,
    incidents: [
      {
        id: '0',
        title: 'a test: no action required',
        severity: 'warning',
        openedMs: nowMs,
        closedMs: null,
        url: source.url === null ? null : `${source.url}/alerts`,
        changes: [
          {
            kind: 'check',
            nodeId: null,
            nodeName: 'a-node',
            zone: 'default',
            groups: ['linux'],
            check: 'linux.memory',
            from: 'ok',
            to: 'warning',
            sinceMs: nowMs,
            text: 'example check output',
            isFlapping: false,
            url: null,
          },
        ],
        leftOut: 0,
        open: 1,
        subjects: 1,
        ackedBy: '',
        related: [],
      },
    ],
    leftOut: 0,
    fleet: { nodes: 1, nodesDown: 0 },
    notes: [`${by} is testing this channel`],
  };
}

/** Marks a real message as a test. */
export function asTest(message: AlertMessage, by: string): AlertMessage {
  const numbers = message.incidents.map(({ id }) => id).join(', ');
  return {
    ...message,
    id: randomUUID(),
    kind: 'test',
    incidents: message.incidents.map((incident) => ({
      ...incident,
      // With the real ID, a receiver would close the real incident along with the test.
      id: `${incident.id}-test`,
      title: `a test: ${incident.title}`,
    })),
    notes: [`this is a test with alert ${numbers}: ${by} is testing this channel`],
  };
}
