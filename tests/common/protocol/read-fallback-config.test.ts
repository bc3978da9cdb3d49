import { expect, test } from 'vitest';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import { silenceEdit } from '@/common/alerting/silence';
import type { FallbackConfig } from '@/common/protocol/fallback-config';
import { readFallbackConfig } from '@/common/protocol/read-fallback-config';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';

const steps = [{ afterMs: 0, channelIds: ['ops'] }];
const route = alertRoute.parse({ name: 'db', matcher: { group: 'db' }, steps });
const silence = {
  ...silenceEdit.parse({ matcher: {}, reason: 'new disk', startsMs: 0, durationMs: 60_000 }),
  ...{ id: 's1', createdBy: 'ann', createdMs: 0, endedMs: null },
};
const terms = channelTerms.parse({});
const channel = {
  id: 'ops',
  name: 'ops',
  kind: 'webhook',
  values: { token: 'hush' },
  terms,
} as const;
const ORDERS: FallbackConfig = {
  sourceName: 'ops',
  ...{ routes: [route], silences: [silence], channels: [channel], roles: [], told: NOTHING_SAVED },
};

test('configuration of the same version is accepted unchanged', () => {
  expect(readFallbackConfig(ORDERS)).toEqual({ config: ORDERS, unknown: [] });
});

test('unknown newer options widen routes, and drop the affected silences and channels', () => {
  const later = {
    ...ORDERS,
    weather: 'fine',
    routes: [
      { ...route, matcher: { ...route.matcher, tags: ['eu'] } },
      { ...route, matcher: { ...route.matcher, kinds: ['node', 'disk'] } },
      { ...route, hours: { timeZone: 'UTC', from: 'dawn' } },
      { ...route, steps: 'everybody' },
    ],
    silences: [{ ...silence, matcher: { ...silence.matcher, tags: ['eu'] } }, silence],
    channels: [{ ...channel, kind: 'pigeon' }, channel],
  };
  const { config, unknown } = readFallbackConfig(later);
  const wider = { ...route, goesOn: true };
  expect(config).toEqual({ ...ORDERS, routes: [wider, wider, wider] });
  expect(unknown).toEqual([
    ...['routes.0.matcher.tags', 'routes.1.matcher.kinds', 'routes.2.hours', 'routes.3.steps'],
    ...['silences.0.matcher.tags', 'channels.0.kind'],
  ]);
});

test('unknown empty fields change nothing', () => {
  const matcher = { ...route.matcher, tags: [], site: '' };
  const later = { ...ORDERS, routes: [{ ...route, matcher, digest: null }] };
  expect(readFallbackConfig(later)).toEqual({ config: ORDERS, unknown: [] });
});

test('invalid configuration is reported by path, without its content', () => {
  const broken = { ...ORDERS, sourceName: 7, channels: [{ ...channel, id: '' }] };
  const { config, unknown } = readFallbackConfig(broken);
  expect(config).toBeUndefined();
  expect(unknown).toEqual(['channels.0.id', 'sourceName']);
  expect(readFallbackConfig('hello').config).toBeUndefined();
});
