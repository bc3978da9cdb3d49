import { describe, expect, test } from 'vitest';
import { messageText, problemText } from '@/app/_components/thresholds/prepare-backtest';
import { alertParams, openQueryOf } from '@/app/(dashboard)/alerts/_components/alert-params';
import { matcherText } from '@/app/(dashboard)/alerts/_components/matcher-text';
import { failureText } from '@/app/(dashboard)/alerts/_components/prepare-failures';
import { effectText, windowText } from '@/app/(dashboard)/alerts/_components/preview-text';
import {
  fieldsFor,
  relatedSilence,
  silenceOf,
} from '@/app/(dashboard)/alerts/_components/silence-form';
import { silenceStartsOf } from '@/app/(dashboard)/alerts/_components/silence-start';
import { spanText } from '@/app/(dashboard)/alerts/_components/span-text';
import { byStatus } from '@/app/(dashboard)/alerts/_components/status-text';
import { timelineOf } from '@/app/(dashboard)/alerts/[id]/_components/prepare-incident';
import { timeAround } from '@/app/(dashboard)/alerts/[id]/_components/time-around';
import { incidentQuery } from '@/common/alerting/alert-query';
import type {
  DeliveryRow,
  IncidentEvent,
  IncidentMember,
  IncidentRow,
} from '@/common/alerting/incident';

const MINUTE_MS = 60_000;
const NOW_MS = Date.UTC(2026, 10, 22, 13, 0, 30);

const PARAMS = {
  q: '',
  group: '',
  severity: [],
  standing: [],
  node: null,
  check: null,
  after: null,
};

const incident = (of: Partial<IncidentRow>): IncidentRow =>
  ({ id: '1', check: null, node: null, standing: 'needs-you', ...of }) as IncidentRow;

describe('alert query from the URL', () => {
  test('is always valid for the server', () => {
    const long = 'x'.repeat(9_999);
    const wild = { ...PARAMS, q: long, group: long, node: long, check: long, after: long };
    expect(incidentQuery.safeParse(openQueryOf(wild)).success).toBe(true);
  });

  test('omits unknown values', () => {
    expect(alertParams.severity.parse('critical,fine')).toEqual(['critical']);
    expect(alertParams.standing.parse('held,needs-you')).toEqual(['needs-you', 'held']);
  });
});

describe('the list', () => {
  test('puts unattended alerts first and preserves the order within each part', () => {
    const rows = [
      incident({ id: '9', standing: 'held' }),
      incident({ id: '8' }),
      incident({ id: '7', standing: 'acknowledged' }),
      incident({ id: '6' }),
    ];
    const shown = byStatus(rows).map((part) => part.rows.map(({ id }) => id));
    expect(shown).toEqual([['8', '6'], ['7'], ['9']]);
  });

  test('shows how long a channel has been failing and its pending notifications', () => {
    const trouble = { sinceMs: NOW_MS - 20 * MINUTE_MS, reason: 'refused' };
    expect(failureText({ name: 'mail', trouble, waiting: 3 }, NOW_MS)).toBe(
      'Channel mail has been failing for 20 min: 3 messages queued.',
    );
  });
});

describe('silence form', () => {
  const zone = 'Europe/Paris';
  const typed = { ...fieldsFor(undefined, zone), reason: 'upgrade', checks: 'linux.*, ssh.logins' };

  test('starts immediately and lasts the full duration', () => {
    const { edit } = silenceOf(typed, NOW_MS);
    expect(edit).toMatchObject({ startsMs: NOW_MS, durationMs: 120 * MINUTE_MS });
    expect(edit?.matcher.checks).toEqual(['linux.*', 'ssh.logins']);
  });

  test('uses its own time zone, with and without daylight saving time', () => {
    const at = (starts: string) => silenceOf({ ...typed, starts }, NOW_MS).edit?.startsMs;
    expect(at('2026-12-01T02:00')).toBe(Date.UTC(2026, 11, 1, 1));
    expect(at('2026-07-01T02:00')).toBe(Date.UTC(2026, 6, 1, 0));
  });

  test('gives a recurring silence no end', () => {
    const weekly = { ...typed, repeat: 'weekly', endsWhenWell: true } as const;
    expect(silenceOf(weekly, NOW_MS).edit).toMatchObject({
      recurrence: { rule: 'FREQ=WEEKLY', timeZone: zone },
      endsWhenWell: false,
    });
  });

  test('shifts a start in a daylight saving gap, unless it recurs', () => {
    const gap = { ...typed, starts: '2027-03-28T02:30', timeZone: 'Europe/Paris' };
    expect(silenceOf(gap, NOW_MS).edit?.startsMs).toBe(Date.UTC(2027, 2, 28, 1, 30));
    expect(silenceOf({ ...gap, repeat: 'daily' }, NOW_MS).errors.starts).toContain(
      'because of a clock change',
    );
  });

  test('reports errors by field and does not submit', () => {
    const wrong = { checks: 'memory!', duration: 'long', ticket: 'OPS-1', reason: ' ' };
    const { edit, errors } = silenceOf({ ...typed, ...wrong }, NOW_MS);
    expect(edit).toBeUndefined();
    expect(Object.keys(errors).sort()).toEqual(['checks', 'duration', 'reason', 'ticket']);
    expect(silenceOf({ ...typed, starts: '2026-12-01T02:00', timeZone: 'Mars' }, 0).errors).toEqual(
      { starts: expect.stringContaining('zone') },
    );
  });
});

describe('a silence for an alert', () => {
  const member = (of: Partial<IncidentMember>): IncidentMember =>
    ({ nodeId: 'a', nodeName: 'alpha', check: 'linux.cpu', severity: 'critical', ...of }) as never;

  test('matches only what is still failing', () => {
    const members = [member({}), member({ nodeId: 'b', nodeName: 'beta', severity: 'ok' })];
    expect(silenceStartsOf([{ members }])).toEqual([
      { nodes: [{ id: 'a', name: 'alpha' }], checks: ['linux.cpu'] },
    ]);
  });

  test('covers all checks of a node that is down', () => {
    const members = [member({}), member({ check: null })];
    expect(silenceStartsOf([{ members }])).toEqual([
      { nodes: [{ id: 'a', name: 'alpha' }], checks: [] },
    ]);
  });

  test('is split in two when some nodes are down and others have a failing check', () => {
    const down = [member({ check: null })];
    const wrong = [member({ nodeId: 'b', nodeName: 'beta' })];
    const starts = silenceStartsOf([{ members: down }, { members: wrong }]);
    expect(starts).toEqual([
      { nodes: [{ id: 'a', name: 'alpha' }], checks: [] },
      { nodes: [{ id: 'b', name: 'beta' }], checks: ['linux.cpu'] },
    ]);
    const edit = silenceOf({ ...fieldsFor(starts[0], 'UTC'), reason: 'why' }, NOW_MS).edit;
    const along = edit && starts[1] && relatedSilence(edit, starts[1]);
    expect(along).toMatchObject({ reason: 'why', startsMs: NOW_MS });
    expect(along?.matcher).toMatchObject({ nodeIds: ['b'], checks: ['linux.cpu'] });
  });
});

test('a matcher reads as a sentence', () => {
  const all = { group: '', nodeIds: [], roles: [], checks: [], kinds: [], severities: [] };
  expect(matcherText(all)).toBe('everything');
  expect(matcherText({ ...all, severities: ['critical'], group: 'db' })).toBe(
    'everything on db, critical only',
  );
  expect(matcherText({ ...all, checks: ['linux.*'], nodeIds: ['a', 'b'] })).toBe(
    'linux.* on 2 nodes',
  );
  expect(matcherText({ ...all, nodeIds: ['a', 'b'] }, ['web-1', 'web-2'])).toBe(
    'everything on web-1, web-2',
  );
  expect(matcherText({ ...all, roles: ['web.shop', 'db.*'], group: 'paris' })).toBe(
    'everything on nodes with service web.shop or db.* in paris',
  );
  expect(matcherText({ ...all, severities: ['warning', 'critical'], checks: ['a.b'] })).toBe(
    'a.b, warning or critical only',
  );
});

test('a time range shows the date once, or twice if it spans two days', () => {
  const startMs = Date.UTC(2026, 10, 22, 22);
  expect(spanText(startMs, startMs + 60 * MINUTE_MS, 'UTC')).toBe('Sun 22 Nov 22:00–23:00');
  expect(spanText(startMs, startMs + 180 * MINUTE_MS, 'UTC')).toBe(
    'Sun 22 Nov 22:00 – Mon 23 Nov 01:00',
  );
});

test('history shows each step once, preferring the stored notification to the event', () => {
  const event = (id: string, kind: IncidentEvent['kind'], atMs: number) =>
    ({ id, kind, atMs }) as IncidentEvent;
  const events = [event('1', 'opened', 1), event('2', 'told', 2), event('3', 'told', 9)];
  const kept = { id: '7', createdMs: 8 } as DeliveryRow;
  const ids = (deliveries: DeliveryRow[]) =>
    timelineOf(events, deliveries).map(
      (line) => (line.is === 'event' ? line.event : line.delivery).id,
    );
  expect(ids([kept])).toEqual(['7', '2', '1']);
  expect(ids([])).toEqual(['3', '2', '1']);
});

test('the chart includes time before an alert and after its resolution', () => {
  const openedMs = NOW_MS - 600 * MINUTE_MS;
  expect(timeAround({ openedMs, closedMs: openedMs + 5 * MINUTE_MS }, NOW_MS)).toEqual({
    kind: 'fixed',
    fromMs: openedMs - 30 * MINUTE_MS,
    toMs: openedMs + 35 * MINUTE_MS,
  });
  expect(timeAround({ openedMs, closedMs: null }, NOW_MS)).toEqual({
    kind: 'last',
    durationMs: 630 * MINUTE_MS,
  });
});

describe('a backtest', () => {
  test('summarises the alert count, duration and recipients', () => {
    const messages = [
      { channel: 'Ops room', messages: 6 },
      { channel: 'Pager', messages: 1 },
    ];
    const alerts = {
      ...{ problems: 3, medianMs: 2 * MINUTE_MS, ticks: [], rows: [], nodes: [] },
      messages,
    };
    expect(problemText(alerts)).toBe('3 problems, median duration 2 min');
    expect(messageText(alerts)).toBe('6 messages to Ops room, 1 to Pager');
    expect(messageText({ ...alerts, messages: [] })).toContain('no notifications');
  });
});

describe('silence preview', () => {
  const windowAt = (startMs: number) => ({ startMs, endMs: startMs + 120 * MINUTE_MS });
  const preview = { nodes: 3, conditions: [], conditionsTotal: 2, windows: [windowAt(NOW_MS)] };

  test('does not describe a future silence as active', () => {
    expect(effectText(preview, NOW_MS)).toBe('Applies to 3 nodes. Suppresses 2 current problems:');
    expect(effectText({ ...preview, nodes: 0, monitors: 1 }, NOW_MS)).toMatch(
      /^Applies to 1 monitor\./,
    );
    expect(effectText(preview, NOW_MS - MINUTE_MS)).toMatch(/Starts later; matches 2 current/);
  });

  test('uses the time zone of the silence', () => {
    const night = { ...preview, windows: [windowAt(Date.UTC(2026, 11, 24, 1))] };
    expect(windowText(night, 'Europe/Paris')).toBe('Active Thu 24 Dec 02:00–04:00 (Europe/Paris)');
    expect(windowText(night, 'Europe/Par')).toMatch(/^Active Thu 24 Dec \d\d:00–\d\d:00 \(\S+\)$/);
  });
});
