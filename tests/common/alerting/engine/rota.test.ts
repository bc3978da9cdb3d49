import { describe, expect, test } from 'vitest';
import { channelTerms } from '@/common/alerting/alert-route';
import { scheduleOf } from '@/common/alerting/engine/notification-schedule';
import { onCallAt } from '@/common/alerting/engine/rota-calendar';
import type { Rota } from '@/common/alerting/rota';
import { checkOf, HOUR, MINUTE, routeOf, START_MS, settingsOf, Watchroom } from './fleet';

const WEEK = 168 * HOUR;
const TEAM = ['a', 'b', 'c'];

test.each([
  ['after a clock change', 'Europe/London', '2026-10-19 08:30', '2026-10-26T08:30Z'],
  ['at a skipped time', 'Europe/Paris', '2026-03-22 02:30', '2026-03-29T01:30Z'],
  ['at a repeated time', 'America/Chicago', '2026-10-25 01:30', '2026-11-01T06:30Z'],
  ['at a skipped midnight', 'America/Santiago', '2026-08-30 00:00', '2026-09-06T04:00Z'],
  ['in a southern autumn', 'Australia/Sydney', '2026-03-29 02:30', '2026-04-04T15:30Z'],
  ['in a skipped half hour', 'Australia/Lord_Howe', '2026-09-27 02:15', '2026-10-03T15:45Z'],
  ['in a repeated half hour', 'Australia/Lord_Howe', '2026-03-29 01:45', '2026-04-04T14:45Z'],
  ['on a skipped day', 'Pacific/Apia', '2011-12-23 09:00', '2011-12-30T19:00Z'],
])('a handover %s happens exactly once', (_, timeZone, start, instant) => {
  const [rota, atMs] = [{ start, timeZone, overrides: [] }, Date.parse(instant)];
  for (let offsetMs = -2 * HOUR; offsetMs < 2 * HOUR; offsetMs += 5 * MINUTE)
    expect(onCallAt(TEAM, rota, atMs + offsetMs).channelId).toBe(offsetMs < 0 ? 'a' : 'b');
  expect(onCallAt(TEAM, rota, atMs - 1).untilMs).toBe(atMs);
});

/** Hands over from a to b one hour after the engine's start. */
const ROTA: Rota = { start: '2026-02-23 10:00', timeZone: 'UTC', overrides: [] };

test('the order also extends backwards from the start', () => {
  const turns = [-3, -2, -1, 0, 1, 2].map((weeks) => onCallAt(TEAM, ROTA, START_MS + weeks * WEEK));
  expect(turns.map(({ channelId }) => channelId).join('')).toBe('abcabc');
});

function settingsWith({ rota = ROTA, enabled = [...TEAM, 'guest'], afterMs = 0 } = {}) {
  return settingsOf({
    routes: [routeOf({ steps: [{ afterMs, channelIds: TEAM, rota }] })],
    channels: Object.fromEntries(enabled.map((id) => [id, channelTerms.parse({})])),
  });
}

describe('an alert that is open across a handover', () => {
  const disk = (severity: 'ok' | 'warning' | 'critical') => checkOf('db', 'linux.disks', severity);
  const sent = (room: Watchroom) => room.take().map((line) => line.split(':')[0]);
  function opened(settings = settingsWith()): Watchroom {
    const room = new Watchroom(settings);
    room.see(disk('warning'));
    room.pass(30 * MINUTE);
    return room;
  }

  test('reaches the next channel, and the previous one gets only the recovery', () => {
    const room = opened();
    expect(sent(room)).toEqual(['a problem']);
    room.pass(HOUR);
    expect(sent(room)).toEqual(['b problem']);
    room.restart(settingsWith());
    room.see(disk('critical'));
    room.pass(5 * HOUR);
    expect(sent(room)).toEqual(['b update', 'b reminder']);
    room.see(disk('ok'));
    room.pass(HOUR);
    expect(sent(room).sort()).toEqual(['a recovery', 'b recovery']);
  });

  test('is not passed on while acknowledged, but keeps its weekly reminder', () => {
    const room = opened();
    const ack = { by: 'ada', comment: '', atMs: room.nowMs, untilMs: null, isSticky: false };
    room.engine.acknowledge('1', ack, room.nowMs);
    room.pass(WEEK + HOUR);
    expect(sent(room)).toEqual(['a problem', 'a reminder']);
    room.engine.acknowledge('1', null, room.nowMs);
    room.pass(HOUR);
    expect(sent(room)).toEqual(['c problem']);
  });

  test('keeps the time of its escalation', () => {
    const room = opened(settingsWith({ afterMs: 70 * MINUTE }));
    room.pass(41 * MINUTE);
    expect(sent(room)).toEqual(['b escalation']);
  });

  test('skips the previous channel if the group wait ends after the handover', () => {
    const room = new Watchroom(settingsWith());
    room.pass(HOUR - 10_000);
    room.see(disk('critical'));
    room.pass(HOUR);
    expect(sent(room)).toEqual(['b problem']);
  });

  test('reaches the channel of an override, which is off call afterwards', () => {
    const override = { fromMs: START_MS + 10 * MINUTE, untilMs: START_MS + 40 * MINUTE };
    const room = opened(
      settingsWith({ rota: { ...ROTA, overrides: [{ ...override, channelId: 'guest' }] } }),
    );
    room.pass(15 * MINUTE);
    room.see(disk('critical'));
    room.pass(MINUTE);
    expect(sent(room)).toEqual(['a problem', 'guest problem', 'a update']);
  });

  test('reaches the next channel as soon as the one on call is disabled', () => {
    const room = opened();
    room.engine.configure(settingsWith({ enabled: ['c'] }), room.nowMs);
    room.pass(2 * HOUR);
    expect(sent(room)).toEqual(['a problem', 'c problem']);
  });

  test('reaches the whole rota if its time zone is unknown', () => {
    const room = opened(settingsWith({ rota: { ...ROTA, timeZone: 'Mars/Olympus' } }));
    expect(sent(room)).toEqual(['a problem', 'b problem', 'c problem']);
  });
});

test('the schedule names the channels that the engine notifies', () => {
  const overrides = [
    { fromMs: START_MS + 30 * HOUR, untilMs: START_MS + 60 * HOUR, channelId: 'guest' },
    { fromMs: START_MS + 40 * HOUR, untilMs: START_MS + 45 * HOUR, channelId: 'a' },
  ];
  const night = routeOf({
    hours: {
      weekdays: ['MO', 'TU', 'SA'],
      from: '22:00',
      until: '07:00',
      timeZone: 'Asia/Kolkata',
    },
    steps: [{ afterMs: 0, channelIds: TEAM, rota: { ...ROTA, overrides } }],
  });
  const day = routeOf({
    hours: { weekdays: ['MO', 'WE'], timeZone: 'UTC' },
    steps: [{ afterMs: 0, channelIds: ['guest'] }],
  });
  const settings = { ...settingsWith({ enabled: ['a', 'c', 'guest'] }), routes: [night, day] };
  const condition = checkOf('db', 'linux.disks', 'critical');
  const period = { startMs: START_MS, endMs: START_MS + WEEK };
  const spans = scheduleOf(condition, settings, new Map(), period);
  expect(new Set(spans.map(({ recipients }) => recipients[0]?.duty))).toEqual(
    new Set([undefined, null, 'cover', 'override']),
  );
  for (const { startMs, endMs, recipients } of spans) {
    for (const atMs of [startMs, endMs - 2 * MINUTE]) {
      const room = new Watchroom(settings);
      room.nowMs = atMs;
      room.see(condition);
      room.pass(MINUTE);
      expect(room.sent.map(({ channelId }) => channelId)).toEqual(recipients.map(({ id }) => id));
    }
  }
});
