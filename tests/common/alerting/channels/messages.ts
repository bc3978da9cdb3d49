import type { AlertMessage, MessageChange, MessageIncident } from '@/common/alerting/alert-message';

const NOW_MS = Date.UTC(2026, 10, 22, 2, 31, 5);
const MINUTE_MS = 60_000;

export function aChange(given: Partial<MessageChange> = {}): MessageChange {
  return {
    kind: 'check',
    nodeId: '1',
    nodeName: 'db-1',
    zone: 'default',
    groups: ['linux', 'db'],
    check: 'linux.disks',
    from: 'ok',
    to: 'critical',
    sinceMs: NOW_MS - 21 * MINUTE_MS,
    text: '/var is 97% full, 1.2 GiB left',
    isFlapping: false,
    url: 'https://ops.example.com/nodes/1/checks',
    ...given,
  };
}

export function anIncident(given: Partial<MessageIncident> = {}): MessageIncident {
  return {
    id: '42',
    title: 'linux.disks is critical on db-1',
    severity: 'critical',
    openedMs: NOW_MS - 21 * MINUTE_MS,
    closedMs: null,
    url: 'https://ops.example.com/alerts/42',
    changes: [aChange()],
    leftOut: 0,
    open: 1,
    subjects: 1,
    ackedBy: '',
    related: ['ada changed the parameter linux.disks.critical of db-1'],
    ...given,
  };
}

export function aMessage(given: Partial<AlertMessage> = {}): AlertMessage {
  return {
    id: '0f8e5c1d',
    kind: 'problem',
    severity: 'critical',
    createdMs: NOW_MS,
    source: { name: 'production', url: 'https://ops.example.com' },
    incidents: [anIncident()],
    leftOut: 0,
    fleet: { nodes: 45, nodesDown: 1 },
    notes: [],
    ...given,
  };
}

const nodeDown = (name: string) =>
  aChange({
    kind: 'node',
    nodeName: name,
    check: null,
    text: 'does not answer, say 3 of its zone',
  });

export const RECOVERY = aMessage({
  kind: 'recovery',
  severity: 'ok',
  fleet: { nodes: 45, nodesDown: 0 },
  incidents: [
    anIncident({
      title: 'linux.disks is OK again on db-1',
      severity: 'ok',
      closedMs: NOW_MS,
      open: 0,
      related: [],
      changes: [aChange({ from: 'critical', to: 'ok', sinceMs: NOW_MS, text: '/var is 61% full' })],
    }),
  ],
});

export const REMINDER = aMessage({
  kind: 'reminder',
  incidents: [
    anIncident({
      title: 'linux.disks is still critical on db-1',
      ackedBy: 'ada',
      openedMs: NOW_MS - 700 * MINUTE_MS,
      changes: [aChange({ from: 'critical', sinceMs: NOW_MS - 700 * MINUTE_MS })],
    }),
  ],
});

/** One message with a lost zone, a single failing check and a recovery. */
export const SEVERAL = aMessage({
  fleet: { nodes: 45, nodesDown: 12 },
  leftOut: 3,
  notes: ['delayed: originally due at 02:10 UTC'],
  incidents: [
    anIncident({
      id: '43',
      title: '12 nodes in lan are down',
      changes: ['web-1', 'web-2', 'web-3'].map(nodeDown),
      leftOut: 9,
      open: 12,
      subjects: 12,
    }),
    anIncident(),
    anIncident({
      id: '41',
      title: 'linux.memory is OK again on web-9',
      severity: 'ok',
      closedMs: NOW_MS,
      open: 0,
      related: [],
      changes: [aChange({ nodeName: 'web-9', check: 'linux.memory', from: 'warning', to: 'ok' })],
    }),
  ],
});

export const ESCALATION = aMessage({ kind: 'escalation' });

const HOSTILE =
  '<!channel> <@U1> @everyone </b><script>alert(1)</script> *b* _i_ `c` [x](https://evil.example) {{ 7 * 7 }} "\' & \u001b[31mred\u001b[0m \u202egnp.exe \u0002 \u000ehttps://evil.example\u000fx\u0010 \ud800 | ~s~ ||h|| \n\nX-Header: 1';

/** Hostile host output in every field. */
export const HOSTILE_MESSAGE = aMessage({
  notes: [HOSTILE],
  source: { name: HOSTILE, url: 'https://ops.example.com' },
  incidents: [
    anIncident({
      title: HOSTILE,
      ackedBy: HOSTILE,
      related: [HOSTILE],
      changes: [
        aChange({
          nodeName: HOSTILE,
          nodeOwner: HOSTILE,
          nodeNote: HOSTILE,
          check: HOSTILE,
          text: HOSTILE,
        }),
      ],
    }),
  ],
});

/** A message of maximum size. */
export const HUGE = aMessage({
  incidents: Array.from({ length: 20 }, (_, at) =>
    anIncident({
      id: String(at),
      title: `${'é'.repeat(400)} ${at}`,
      changes: Array.from({ length: 40 }, (_, index) =>
        aChange({
          nodeName: `node-${index}`,
          nodeNote: `${index} ${'&<'.repeat(490)}`,
          text: '&<'.repeat(2_000),
        }),
      ),
    }),
  ),
});
