import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { standalonePlan } from '@/agent/alerting/fallback/create-fallback-alerting';
import { nodeConditions } from '@/agent/alerting/fallback/node-conditions';
import { alertSettings, resolveAlerts } from '@/agent/config/alert-settings';
import { compileMatcher } from '@/common/alerting/engine/matcher';
import { viewOf } from '../../support/member-view';

const CONFIGURATION = `
channels:
  ops: ntfy://ntfy.sh/ops
  pager: ntfy://ntfy.sh/pager
routes:
  - hours: { weekdays: [MO, TU, WE, TH, FR], from: 08:00, until: 18:00, timeZone: Europe/Paris }
    to: [ops]
  - to: [pager]
`;

test('configured routes support active hours', () => {
  const { routes } = standalonePlan(resolveAlerts([alertSettings.parse(parse(CONFIGURATION))]), {
    sourceName: 'db-1',
    roles: [],
  });
  expect(routes.map(({ hours, steps }) => [hours?.from ?? 'always', steps[0]?.channelIds])).toEqual(
    [
      ['08:00', ['ops']],
      ['always', ['pager']],
    ],
  );
});

test('configured routes can match member roles', () => {
  const text = CONFIGURATION.replace(/hours: .*/, 'roles: [db.*]');
  const { routes } = standalonePlan(resolveAlerts([alertSettings.parse(parse(text))]), {
    sourceName: 'db-1',
    roles: [],
  });
  const members = ['db.main', 'web.shop'].map((role, at) =>
    viewOf(at, { metadata: { roles: [role] } }),
  );
  const takes = routes.map(({ matcher }) => compileMatcher(matcher));
  const taken = nodeConditions(members, Number.POSITIVE_INFINITY, () => false).map((condition) =>
    takes.map((matches) => matches(condition, 'critical')),
  );
  expect(taken).toEqual([
    [true, true],
    [false, true],
  ]);
});

test.each([
  ['Europe/Paris', 'Europe/Pairs', 'route 1: hours: Unknown time zone "Europe/Pairs"'],
  ['08:00', '8 am', 'route 1: hours: from: expected a time from 00:00 to 23:59, such as 08:00'],
])('%s written as %s is rejected with the correct form', (right, wrong, words) => {
  const { error } = alertSettings.safeParse(parse(CONFIGURATION.replace(right, wrong)));
  expect(error?.issues[0]?.message).toContain(words);
});

test('escalation, reminders and channel limits are configurable', () => {
  const text = `
channels:
  ops: ntfy://ntfy.sh/ops
  boss: { address: ntfy://ntfy.sh/boss, severity: critical, tellsRecovery: false, hourlyMax: 4 }
routes:
  - { to: [ops], steps: [{ after: 15m, to: [boss] }], repeat: 1h }
`;
  const read = (changed = text) => resolveAlerts([alertSettings.parse(parse(changed))]);
  const { routes, channels } = standalonePlan(read(), { sourceName: 'web-1', roles: [] });
  expect(routes).toMatchObject([
    {
      steps: [
        { afterMs: 0, channelIds: ['ops'] },
        { afterMs: 900_000, channelIds: ['boss'] },
      ],
      repeatMs: 3_600_000,
    },
  ]);
  expect(channels.map(({ terms }) => terms)).toEqual([
    { severity: 'warning', tellsRecovery: true, hourlyMax: 60 },
    { severity: 'critical', tellsRecovery: false, hourlyMax: 4 },
  ]);
  expect(() => read(text.replace('to: [boss]', 'to: [chief]'))).toThrow('unknown channel chief');
  expect(() => read(text.replace('critical', 'awful'))).toThrow(/boss: severity: /);
});

test('configured routes can name a rota with overrides', () => {
  const text = `${CONFIGURATION}  - to: [ops, pager]
    rota:
      start: 2027-01-04 9:00
      timeZone: Europe/Paris
      overrides: [{ from: 2027-01-06 18:00, until: 2027-01-07 09:00, channel: pager }]
`;
  const plan = (yaml: string) =>
    standalonePlan(resolveAlerts([alertSettings.parse(parse(yaml))]), {
      sourceName: 'a',
      roles: [],
    });
  const [fromMs, untilMs] = ['2027-01-06T17:00Z', '2027-01-07T08:00Z'].map(Date.parse);
  expect(plan(text).routes[2]?.steps[0]?.rota).toEqual({
    start: '2027-01-04 09:00',
    timeZone: 'Europe/Paris',
    overrides: [{ fromMs, untilMs, channelId: 'pager' }],
  });
  expect(() => plan(text.replace('channel: pager', 'channel: boss'))).toThrow(
    'unknown channel boss',
  );
  expect(() => plan(text.replace('01-07', '01-06'))).toThrow('route 3: rota: An override must end');
});
