import { expect, test } from 'vitest';
import type { Condition } from '@/common/alerting/alert';
import { channelTerms, routesOrDefault } from '@/common/alerting/alert-route';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { writeMessage } from '@/common/alerting/channels/write-message';
import { checkOf, HOUR, MINUTE, nodeOf, SECOND, settingsOf, silenceOf, Watchroom } from './fleet';

const defaults = (edit: Parameters<typeof settingsOf>[0] = {}) =>
  new Watchroom(settingsOf({ routes: routesOrDefault([], ['mail']), ...edit }));
const disk = (
  item: string,
  severity: Condition['severity'] = 'critical',
  about: Partial<Condition> = {},
) =>
  checkOf('db-1', 'linux.disks', severity, {
    item,
    text: severity === 'ok' ? `${item} has room` : `${item} is full (threshold 95 %)`,
    ...about,
  });
const sticky = { by: 'ada', atMs: 0, comment: '', untilMs: null, isSticky: true };

function after(room: Watchroom, durationMs: number, ...conditions: Condition[]) {
  room.see(...conditions);
  room.pass(durationMs);
  return room.take();
}

test.each([true, false])(
  'an acknowledged item (sticky: %s) neither hides the next nor is released by it',
  (isSticky) => {
    const room = defaults();
    expect(after(room, 10 * SECOND, disk('/data'))).toEqual(['mail problem: db-1: /data is full']);
    room.engine.acknowledge('1', { ...sticky, atMs: room.nowMs, isSticky }, room.nowMs);
    expect(after(room, 10 * SECOND, disk('/var'))).toEqual(['mail problem: db-1: /var is full']);
    expect(after(room, 4 * HOUR)).toEqual(['mail reminder: Still open on db-1: /var is full']);
  },
);

test.each([
  [{ items: ['/my data'] }, ['db-1: /my is full', 'linux.cpu is critical on db-1']],
  [{ checks: ['linux.disks'] }, ['linux.cpu is critical on db-1']],
])('the silence %j covers only what it names', (matcher, titles) => {
  const room = defaults({ silences: [silenceOf({ matcher })] });
  room.see(disk('/my data'), disk('/my'), checkOf('db-1', 'linux.cpu', 'critical'));
  room.pass(MINUTE);
  expect(
    room.sent.flatMap(({ message }) => message.incidents.map(({ title }) => title)).sort(),
  ).toEqual(titles);
});

test('200 failing items are one bounded message, and a relapse ends their acknowledgement', () => {
  const room = defaults({
    channels: { mail: { ...channelTerms.parse({}), receivesAllIncidents: true } },
  });
  room.see(...Array.from({ length: 200 }, (_, at) => disk(`/${at}`)));
  room.pass(MINUTE);
  expect(room.sent[0]?.message.incidents[0]?.leftOut).toBe(140);
  expect(room.take()).toEqual(['mail problem: 200 items of linux.disks are critical on db-1']);
  room.engine.acknowledge('1', { ...sticky, atMs: room.nowMs }, room.nowMs);
  after(room, 10 * MINUTE, disk('/7', 'ok'));
  expect(after(room, 10 * SECOND, disk('/7'))).toHaveLength(1);
});

test('a relapse and a disappearance are notified within the group interval', () => {
  const room = defaults();
  after(room, MINUTE, disk('/data'));
  expect(after(room, 10 * SECOND, disk('/data', 'ok'))).toEqual([
    'mail recovery: Resolved on db-1: /data has room',
  ]);
  expect(after(room, 10 * SECOND, disk('/data'))).toEqual(['mail problem: db-1: /data is full']);
  const missing = disk('/data', 'critical', { isMissing: true, text: '/data is missing' });
  expect(after(room, 30 * SECOND, missing)).toEqual(['mail update: db-1: /data is missing']);
});

test('a forgotten item is closed apart from a recovery, and is not green', () => {
  const room = defaults();
  after(room, MINUTE, disk('/data'), disk('/var'));
  room.engine.forget([disk('/data').key], room.nowMs);
  room.see(disk('/var', 'ok'));
  room.pass(MINUTE);
  expect(room.sent.map(({ message }) => message.kind)).toEqual(['recovery', 'closed']);
  const written = (url: string) =>
    JSON.stringify(
      room.sent.slice(1).map(({ message }) => writeMessage(parseChannelUrl(url), message)),
    );
  expect(written('webhook+https://example.org')).toMatch(/alert\.closed.*critical → closed/);
  expect(written('webhook+https://example.org')).not.toMatch(/\bok\b|resolved/i);
  expect(written('ntfy://example.org/ops')).not.toContain('white_check_mark');
  expect(written(`pagerduty://${'a'.repeat(32)}`)).toContain('resolve');
});

test('lost results notify after three minutes, unlike set-up tasks and informational alerts', () => {
  const room = defaults();
  const lost = checkOf('db-1', 'custom.queue', 'unknown', { text: 'timed out' });
  const quiet = [
    checkOf('db-2', 'custom.queue', 'unknown', { neverWorked: true }),
    checkOf('db-1', 'rules.Info', 'unknown', { kind: 'external' }),
  ];
  expect(after(room, 3 * MINUTE, lost, ...quiet)).toEqual([]);
  expect(after(room, HOUR)).toEqual(['mail problem: db-1: custom.queue has no result: timed out']);
  expect(after(room, MINUTE, { ...lost, severity: 'ok' })).toEqual([
    'mail recovery: custom.queue is reporting results again on db-1',
  ]);
});

test.each([true, false])(
  'critical to unknown is an update once it lasts (sendResolved: %s)',
  (tellsRecovery) => {
    const room = defaults({ channels: { mail: channelTerms.parse({ tellsRecovery }) } });
    const unknown = disk('/data', 'unknown', { text: 'timed out' });
    after(room, HOUR, disk('/data'));
    expect([...after(room, MINUTE, unknown), ...after(room, HOUR, disk('/data'))]).toEqual([]);
    expect(after(room, HOUR, unknown)).toEqual([
      'mail update: db-1: /data (linux.disks) has no result: timed out',
    ]);
  },
);

test('a broken collector is one message and one recovery, however many checks read it', () => {
  const room = defaults();
  const reader = (check: string) =>
    checkOf('db-1', check, 'unknown', { text: 'collector redis: error, denied' });
  const collector = checkOf('db-1', 'system.collectors', 'warning', {
    item: 'redis',
    text: 'collector redis is failing',
  });
  expect([
    ...after(room, 2 * MINUTE, reader('redis.answers')),
    ...after(room, 10 * MINUTE, collector),
    ...after(room, HOUR, reader('redis.memory')),
    ...after(room, MINUTE, { ...collector, severity: 'ok', text: 'collector redis is working' }),
    ...after(
      room,
      HOUR,
      checkOf('db-1', 'redis.answers', 'ok'),
      checkOf('db-1', 'redis.memory', 'ok'),
    ),
  ]).toEqual([
    'mail problem: db-1: collector redis is failing',
    'mail recovery: Resolved on db-1: collector redis is working',
  ]);
});

test('a rolling restart of agents sends nothing, and a stopped agent is not a down host', () => {
  const room = defaults();
  const stopped = (name: string) => nodeOf(name, 'critical', { isAgentStopped: true });
  expect([
    ...after(room, 25 * SECOND, stopped('a')),
    ...after(room, 25 * SECOND, stopped('b'), nodeOf('a', 'ok')),
    ...after(room, 25 * SECOND, stopped('c'), nodeOf('b', 'ok')),
  ]).toEqual([]);
  expect(after(room, 15 * SECOND)).toEqual(['mail problem: c: agent stopped']);
  expect(after(room, 10 * SECOND, nodeOf('c', 'ok'))).toEqual([
    'mail recovery: c is reporting again',
  ]);
  expect(after(room, 30 * SECOND, nodeOf('c', 'critical'))).toEqual(['mail problem: c is down']);
});

test('a failing item of a needed role inhibits the items that depend on it', () => {
  const roles = [
    { id: 'db.main', needs: [], nodeIds: ['db-1'], checks: ['linux.disks'] },
    { id: 'web.shop', needs: ['db.main'], nodeIds: ['web-1'], checks: ['http.probe'] },
  ];
  const room = defaults({ fleet: { nodes: 2, relays: {}, roles } });
  const shop = checkOf('web-1', 'http.probe', 'critical', { item: 'shop' });
  expect(after(room, HOUR, disk('/data'), shop)).toEqual(['mail problem: db-1: /data is full']);
});
