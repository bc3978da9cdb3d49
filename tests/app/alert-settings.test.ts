import { describe, expect, test } from 'vitest';
import { durationText } from '@/app/(dashboard)/alerts/_components/duration-text';
import {
  channelFieldsOf,
  channelOf,
  readLine,
} from '@/app/(dashboard)/alerts/channels/_components/channel-form';
import { movedTo, stepText } from '@/app/(dashboard)/alerts/routing/_components/prepare-routes';
import { routeFieldsOf, routeOf } from '@/app/(dashboard)/alerts/routing/_components/route-form';
import type { ChannelRow } from '@/common/alerting/channel';
import type { RouteRow } from '@/common/alerting/route-view';
import { parseDuration } from '@/common/base/duration';

const slack = {
  id: 'c1',
  name: 'Ops room',
  kind: 'slack',
  values: { channel: '#alerts' },
  secrets: ['token'],
  terms: { severity: 'warning', tellsRecovery: true, hourlyMax: 60 },
  isOn: true,
} as unknown as ChannelRow;

describe('channel form', () => {
  test('preserves an unedited secret without reading it', () => {
    const { edit, errors } = channelOf(channelFieldsOf(slack), slack);
    expect(errors.values).toEqual({});
    expect(edit?.values).toEqual({ channel: '#alerts' });
  });

  test('requires new secrets when the type changes, with a field error', () => {
    const fields = { ...channelFieldsOf(slack), kind: 'telegram' as const };
    const { edit, errors } = channelOf(fields, slack);
    expect(edit).toBeUndefined();
    expect(Object.keys(errors.values)).toContain('token');
  });

  test('imports a URL from another tool and explains an invalid one', () => {
    expect(readLine('ntfy://ntfy.sh/ops')).toMatchObject({ kind: 'ntfy' });
    expect(readLine('slak://x')).toEqual({ problem: expect.stringContaining('slack://') });
  });
});

const route = {
  id: 'r1',
  name: 'Databases',
  matcher: {
    group: 'db',
    nodeIds: ['a'],
    roles: ['db.main'],
    checks: [],
    kinds: ['node'],
    severities: ['critical'],
  },
  hours: { weekdays: ['SA', 'SU'], from: '08:00', until: '18:00', timeZone: 'Europe/Paris' },
  goesOn: true,
  steps: [
    { afterMs: 0, channelIds: ['c1'] },
    { afterMs: 900_000, channelIds: ['gone'] },
  ],
  gatherMs: 30_000,
  intervalMs: 300_000,
  repeatMs: 0,
  matching: 2,
} satisfies RouteRow;

describe('route form', () => {
  test('round-trips a route, including hidden fields', () => {
    const { matching: _, ...unchanged } = route;
    expect(routeOf(routeFieldsOf(route, 0), route).edit).toEqual(unchanged);
  });

  test('identifies the step that notifies nobody', () => {
    const fields = { ...routeFieldsOf(undefined, 0), name: 'all' };
    const { edit, errors } = routeOf(fields, undefined);
    expect(edit).toBeUndefined();
    expect(errors.steps).toEqual({ '0': 'Select at least one channel.' });
  });

  test('rejects an invalid duration and treats an empty one as never', () => {
    const fields = { ...routeFieldsOf(route, 0), gather: 'soon', repeat: '' };
    expect(Object.keys(routeOf(fields, route).errors).sort()).toEqual(['gather', 'steps']);
  });
});

test('a route summary lists its steps, including a deleted channel', () => {
  expect(stepText(route, [slack])).toEqual([
    { when: 'immediately', channels: 'Ops room' },
    { when: 'after 15 min, if unacknowledged', channels: 'deleted channel' },
  ]);
});

test('a route moves by one place, the others keep their order', () => {
  expect(movedTo(['a', 'b', 'c'], 2, 0)).toEqual(['c', 'a', 'b']);
  expect(movedTo(['a', 'b', 'c'], 0, 1)).toEqual(['b', 'a', 'c']);
});

test('durations round-trip through formatting and parsing', () => {
  for (const durationMs of [30_000, 90_000, 5_400_000, 90_061_000]) {
    expect(parseDuration(durationText(durationMs))).toBe(durationMs);
  }
});
