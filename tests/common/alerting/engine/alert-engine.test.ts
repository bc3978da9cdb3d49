import { describe, expect, test } from 'vitest';
import { channelTerms } from '@/common/alerting/alert-route';
import {
  checkOf,
  HOUR,
  MINUTE,
  nodeOf,
  routeOf,
  SECOND,
  START_MS,
  settingsOf,
  silenceOf,
  Watchroom,
} from './fleet';

const DISKS = 'linux.disks';

function ackBy(by: string, { isSticky = false, untilMs = null as number | null } = {}) {
  return { by, atMs: START_MS, comment: 'on it', untilMs, isSticky };
}

describe('notifications', () => {
  test('a problem is notified once after the group wait, then its recovery', () => {
    const room = new Watchroom();
    room.see(checkOf('db-1', DISKS, 'critical'));
    room.pass(29 * SECOND);
    expect(room.take()).toEqual([]);
    room.pass(SECOND);
    expect(room.take()).toEqual(['mail problem: linux.disks is critical on db-1']);
    room.pass(HOUR);
    room.see(checkOf('db-1', DISKS, 'ok'));
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail recovery: linux.disks is OK again on db-1']);
    room.pass(24 * HOUR);
    expect(room.take()).toEqual([]);
    expect(room.engine.nextMs).toBeNull();
  });

  test('a problem that resolves within 30 seconds is not notified', () => {
    const room = new Watchroom();
    room.see(checkOf('db-1', DISKS, 'critical'));
    room.pass(20 * SECOND);
    room.see(checkOf('db-1', DISKS, 'ok'));
    room.pass(HOUR);
    expect(room.take()).toEqual([]);
  });

  test('worsening is notified promptly, and other changes every five minutes', () => {
    const room = new Watchroom();
    room.see(checkOf('db-1', DISKS, 'warning'));
    room.pass(MINUTE);
    room.see(checkOf('db-1', DISKS, 'critical'));
    room.pass(MINUTE);
    expect(room.take()).toEqual([
      'mail problem: linux.disks has a warning on db-1',
      'mail update: linux.disks is critical on db-1',
    ]);
    room.see(checkOf('db-2', DISKS, 'critical'));
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail update: linux.disks is critical on db-1 and db-2']);
    room.see(checkOf('db-2', DISKS, 'ok'));
    room.pass(3 * MINUTE);
    expect(room.take()).toEqual([]);
    room.pass(2 * MINUTE);
    expect(room.take()).toEqual([
      'mail update: linux.disks is still critical on db-1; linux.disks is OK again on db-2',
    ]);
  });

  test('reminders are sent every four hours, or weekly once acknowledged', () => {
    const room = new Watchroom();
    room.see(nodeOf('db-1', 'critical'));
    room.pass(9 * HOUR);
    const still = 'mail reminder: db-1 is still down';
    expect(room.take()).toEqual(['mail problem: db-1 is down', still, still]);
    expect(room.engine.acknowledge('1', ackBy('ada'), room.nowMs)).toBe(true);
    room.pass(167 * HOUR);
    expect(room.take()).toEqual([]);
    room.pass(2 * HOUR);
    expect(room.take()).toEqual([still]);
  });

  test('an incident escalates after 15 minutes unless acknowledged', () => {
    const steps = [
      { afterMs: 0, channelIds: ['mail'] },
      { afterMs: 15 * MINUTE, channelIds: ['pager'] },
    ];
    const channels = { mail: channelTerms.parse({}), pager: channelTerms.parse({}) };
    const settings = settingsOf({ routes: [routeOf({ steps })], channels });
    const [left, taken] = [new Watchroom(settings), new Watchroom(settings)];
    for (const room of [left, taken]) {
      room.see(nodeOf('db-1', 'critical'));
      room.pass(14 * MINUTE);
      expect(room.take()).toEqual(['mail problem: db-1 is down']);
    }
    taken.engine.acknowledge('1', ackBy('ada'), taken.nowMs);
    for (const room of [left, taken]) room.pass(2 * MINUTE);
    expect(left.take()).toEqual(['pager escalation: db-1 is down']);
    expect(taken.take()).toEqual([]);
  });

  test('rate-limited notifications are batched and sent when allowed, with a suppressed count', () => {
    const channels = { mail: channelTerms.parse({ hourlyMax: 2 }) };
    const room = new Watchroom(settingsOf({ channels }));
    for (const check of ['a.a', 'b.b', 'c.c', 'd.d', 'e.e']) {
      room.see(checkOf('db-1', check, 'critical'));
      room.pass(MINUTE);
    }
    room.see(checkOf('db-1', 'e.e', 'ok'));
    expect(room.take()).toHaveLength(2);
    room.pass(HOUR);
    expect(room.sent.map(({ message }) => message.notes)).toEqual([
      [
        'this was delayed by the channel limit of 2 messages per hour; #5 was withheld and has since resolved',
      ],
    ]);
    expect(room.take()).toEqual(['mail problem: c.c is critical on db-1; d.d is critical on db-1']);
  });
});

describe('a route with hours', () => {
  const hours = { from: '08:00', until: '18:00', timeZone: 'Europe/Paris' };
  const channels = {
    chat: channelTerms.parse({}),
    pager: channelTerms.parse({}),
    boss: channelTerms.parse({}),
  };
  const night = [
    { afterMs: 0, channelIds: ['pager'] },
    { afterMs: 15 * MINUTE, channelIds: ['boss'] },
  ];
  const routes = [
    routeOf({ name: 'day', hours, steps: [{ afterMs: 0, channelIds: ['chat'] }], repeatMs: 0 }),
    routeOf({ name: 'night', steps: night, repeatMs: 0 }),
  ];

  test('passes open problems to the next route and sends no new ones at night', () => {
    const room = new Watchroom(settingsOf({ routes, channels }));
    // 10:00 in Paris.
    room.see(checkOf('db-1', DISKS, 'warning'));
    room.pass(8 * HOUR);
    expect(room.take()).toEqual(['chat problem: linux.disks has a warning on db-1']);
    room.pass(14 * MINUTE);
    expect(room.take()).toEqual(['pager problem: linux.disks has a warning on db-1']);
    room.pass(2 * MINUTE);
    expect(room.take()).toEqual(['boss escalation: linux.disks has a warning on db-1']);
    room.see(checkOf('db-1', DISKS, 'critical'));
    room.pass(HOUR);
    expect([...room.take()].sort()).toEqual([
      'boss update: linux.disks is critical on db-1',
      'pager update: linux.disks is critical on db-1',
    ]);
    room.pass(13 * HOUR);
    expect(room.take()).toEqual(['chat update: linux.disks is critical on db-1']);
  });

  test('stops new notifications to the night channel by day, although its route has no hours', () => {
    const room = new Watchroom(settingsOf({ routes, channels }));
    // 22:00 in Paris.
    room.pass(12 * HOUR);
    room.see(checkOf('db-1', DISKS, 'warning'));
    room.pass(11 * HOUR);
    room.take();
    room.see(checkOf('db-1', DISKS, 'critical'));
    room.pass(HOUR);
    expect(room.take()).toEqual(['chat update: linux.disks is critical on db-1']);
    room.see(checkOf('db-1', DISKS, 'ok'));
    room.pass(HOUR);
    expect(room.take()).toHaveLength(3);
  });

  test('sends recoveries at any hour and explains other suppressions', () => {
    const room = new Watchroom(settingsOf({ routes: routes.slice(0, 1), channels }));
    room.see(checkOf('db-1', DISKS, 'critical'));
    room.pass(9 * HOUR);
    room.take();
    room.see(checkOf('db-1', DISKS, 'ok'), checkOf('db-2', 'linux.load', 'critical'));
    room.pass(HOUR);
    expect(room.take()).toEqual(['chat recovery: linux.disks is OK again on db-1']);
    const [problem] = room.engine.problems(room.nowMs);
    expect(problem?.hold).toEqual({ by: 'other-hours' });
    room.pass(13 * HOUR);
    expect(room.take()).toEqual(['chat problem: linux.load is critical on db-2']);
  });
});

describe('an incident', () => {
  test('groups one check across nodes, or many nodes of a zone', () => {
    const room = new Watchroom();
    const names = Array.from({ length: 45 }, (_, at) => `web-${at + 1}`);
    room.see(...names.map((name) => checkOf(name, DISKS, 'critical')));
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail problem: linux.disks is critical on 45 nodes']);
    for (const name of names.slice(0, 12)) room.see(nodeOf(name, 'critical'));
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail problem: 12 nodes in lan are down']);
  });

  test('groups by common change first, then by role', () => {
    const room = new Watchroom();
    const after = { causes: ['change:agent-started@7', 'role:web.shop'] };
    const shop = { causes: ['role:web.shop'] };
    room.see(checkOf('web-1', 'http.shop', 'critical', shop));
    room.see(checkOf('db-1', DISKS, 'critical', after));
    room.see(checkOf('db-2', DISKS, 'critical'), checkOf('db-3', 'linux.load', 'warning'));
    room.pass(MINUTE);
    expect(room.take()).toEqual([
      'mail problem: http.shop is critical on web-1 and linux.disks is critical on db-1; linux.disks is critical on db-2; linux.load has a warning on db-3',
    ]);
    const other = { causes: ['change:agent-started@8'] };
    room.see(checkOf('a-1', 'a.a', 'critical', other), checkOf('a-2', 'b.b', 'warning', other));
    room.see(checkOf('a-2', 'c.c', 'critical', other));
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail problem: 3 checks are critical or warning on a-1 and a-2']);
  });

  test('is new for a much later problem, and continues for a quick recurrence', () => {
    const room = new Watchroom();
    room.see(checkOf('db-1', DISKS, 'critical'));
    room.pass(10 * MINUTE);
    room.see(checkOf('db-2', DISKS, 'critical'));
    room.pass(MINUTE);
    expect(room.sent.map(({ message }) => message.incidents[0]?.id)).toEqual(['1', '2']);
    room.see(checkOf('db-2', DISKS, 'ok'));
    room.pass(2 * MINUTE);
    room.see(checkOf('db-2', DISKS, 'critical'));
    room.pass(6 * MINUTE);
    expect(room.sent.map(({ message }) => message.incidents[0]?.id)).toEqual(['1', '2', '2', '2']);
  });

  test('acknowledged indefinitely does not absorb new problems', () => {
    const room = new Watchroom();
    room.see(checkOf('db-1', DISKS, 'critical'));
    room.pass(MINUTE);
    room.engine.acknowledge('1', ackBy('ada', { isSticky: true }), room.nowMs);
    room.take();
    room.see(checkOf('db-2', DISKS, 'critical'));
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail problem: linux.disks is critical on db-2']);
  });

  test('is notified again when it worsens or its acknowledgement expires', () => {
    const room = new Watchroom();
    room.see(checkOf('db-1', DISKS, 'warning'), checkOf('db-1', 'linux.load', 'warning'));
    room.pass(MINUTE);
    for (const id of ['1', '2']) {
      room.engine.acknowledge(id, ackBy('ada', { untilMs: room.nowMs + 5 * HOUR }), room.nowMs);
    }
    room.take();
    room.see(checkOf('db-1', DISKS, 'critical'));
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail update: linux.disks is critical on db-1']);
    room.pass(5 * HOUR);
    expect(room.take()).toContain('mail reminder: linux.load still has a warning on db-1');
  });
});

describe('suppression', () => {
  test('a down node inhibits its checks until 90 s after it returns', () => {
    const room = new Watchroom();
    room.see(checkOf('db-1', DISKS, 'critical'), nodeOf('db-1', 'critical'));
    room.pass(HOUR);
    expect(room.take()).toEqual(['mail problem: db-1 is down']);
    room.see(nodeOf('db-1', 'ok'));
    room.pass(89 * SECOND);
    expect(room.take()).toEqual(['mail recovery: db-1 is up again']);
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail problem: linux.disks is critical on db-1']);
  });

  test('nodes are inhibited when all their relays are down', () => {
    const relays = { lan: ['gw-1', 'gw-2'] };
    const room = new Watchroom(settingsOf({ fleet: { nodes: 45, relays, roles: [] } }));
    room.see(nodeOf('gw-1', 'critical'), nodeOf('gw-2', 'critical'), nodeOf('db-1', 'critical'));
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail problem: all relays in lan are down: gw-1 and gw-2']);
    room.see(nodeOf('gw-1', 'ok'));
    room.pass(HOUR);
    expect(room.take()).toEqual(['mail update: db-1 and gw-2 are down']);
  });

  test('a silence suppresses problems until it ends, but not recoveries', () => {
    const room = new Watchroom(
      settingsOf({ silences: [silenceOf({ startsMs: START_MS + HOUR })] }),
    );
    room.see(checkOf('db-1', 'a.a', 'critical'));
    room.pass(HOUR + MINUTE);
    room.take();
    room.see(checkOf('db-1', 'a.a', 'ok'), checkOf('db-1', 'b.b', 'critical'));
    room.pass(50 * MINUTE);
    expect(room.take()).toEqual(['mail recovery: a.a is OK again on db-1']);
    room.pass(10 * MINUTE);
    expect(room.take()).toEqual(['mail problem: b.b is critical on db-1']);
  });

  test('a silence that ends on recovery does so after a delay', () => {
    const room = new Watchroom(settingsOf({ silences: [silenceOf({ endsWhenWell: true })] }));
    room.see(nodeOf('db-1', 'critical'));
    room.pass(10 * MINUTE);
    room.see(nodeOf('db-1', 'ok'));
    room.pass(89 * SECOND);
    room.see(nodeOf('db-2', 'critical'));
    room.pass(MINUTE);
    room.see(nodeOf('db-2', 'ok'));
    room.pass(2 * MINUTE);
    expect(room.take()).toEqual([]);
    room.see(nodeOf('db-1', 'critical'));
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail problem: db-1 is down']);
  });

  test('a subject that is no longer monitored is closed without counting as recovered', () => {
    const room = new Watchroom();
    room.see(checkOf('db-1', DISKS, 'critical'), checkOf('db-1', 'linux.load', 'critical'));
    room.pass(MINUTE);
    room.take();
    room.engine.forget([checkOf('db-1', DISKS, 'ok').key], room.nowMs);
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail closed: linux.disks is no longer monitored on db-1']);
  });
});
