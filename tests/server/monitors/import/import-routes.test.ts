import { expect, test } from 'vitest';
import { alertRoute } from '@/common/alerting/alert-route';
import { notificationTest, planRoutes } from '@/server/monitors/import/import-routes';

const monitor = (name: string, ...channelIds: number[]) => ({
  line: { name, definition: {} },
  channelIds,
});
const channel = (id: number, isDefault = false) => ({
  id,
  name: 'c',
  channelId: `c${id}`,
  isDefault,
});
const route = (matcher: object, ...channelIds: string[]) =>
  alertRoute.parse({
    name: 'r',
    matcher,
    steps: channelIds.map((id) => ({ afterMs: 0, channelIds: [id] })),
  });
const MONITORS = [monitor('a', 1, 2), monitor('b', 2)];

function checksOf(channels, current, monitors = MONITORS) {
  const plans = [...planRoutes(channels, monitors as never, current).values()];
  return plans.map(({ routes }) => routes.map(({ matcher }) => matcher.checks));
}

test.each([
  ['the most used', [channel(1), channel(2), channel(3)], [[['monitors.a']], [[]], []]],
  ['the default', [channel(1, true), channel(2)], [[[]], [['monitors.a', 'monitors.b']]]],
])('without a channel, %s notification receives everything', (_, channels, expected) => {
  expect(checksOf(channels, [])).toEqual(expected);
});

test('beside existing routes, only a default of all monitors covers later ones', () => {
  const channels = [channel(1, true), channel(2, true), channel(3, true)];
  expect(checksOf(channels, [route({}, 'ops')])).toEqual([[['monitors.a']], [['monitors.*']], []]);
});

test('a route that an earlier one can shadow does not count', () => {
  const all = route({}, 'c2');
  expect(checksOf([channel(2)], [all])).toEqual([[]]);
  expect(checksOf([channel(2)], [route({ checks: ['monitors.b'] }), all])).toEqual([
    [['monitors.b']],
  ]);
});

test('more monitors than a route holds are split', () => {
  const many = Array.from({ length: 250 }, (_, at) => monitor(`m${at}`, 1));
  const [routes] = checksOf([channel(1)], [route({}, 'ops')], many);
  expect(routes.map(({ length }) => length)).toEqual([100, 100, 50]);
});

test.each([
  [[], false],
  [[route({}, 'ops')], true],
  [[route({ checks: ['monitors.*'], severities: ['critical'] }, 'ops')], true],
  [[route({ checks: ['monitors.b'] }, 'ops')], false],
  [[route({ group: 'web' }, 'ops')], false],
  [[route({ checks: ['monitors.a'] }), route({}, 'ops')], false],
])('whether routes notify anyone (%#)', (routes, expected) => {
  expect(notificationTest(routes)('a')).toBe(expected);
});
