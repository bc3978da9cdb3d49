import { expect, test } from 'vitest';
import { channelTerms } from '@/common/alerting/alert-route';
import { deliveryTerms } from '@/common/alerting/channels/delivery-terms';
import { suppressionText } from '@/common/alerting/engine/suppression';
import { checkOf, HOUR, MINUTE, SECOND, settingsOf, Watchroom } from './fleet';

const GROUP_WAIT = 30 * SECOND;

/** The delay until the notification. */
function waitOf(room: Watchroom, check: string, sinceMs: number): number {
  const told = room.sent.find(({ message }) =>
    message.incidents.some(({ changes }) => changes.some((one) => one.check === check)),
  );
  return (told?.atMs ?? Number.POSITIVE_INFINITY) - sinceMs;
}

function busiestHour({ sent }: Watchroom): number {
  const times = sent.map(({ atMs }) => atMs);
  const inHour = (fromMs: number) => times.filter((atMs) => atMs >= fromMs && atMs < fromMs + HOUR);
  return Math.max(...times.map((fromMs) => inHour(fromMs).length));
}

function limitedTo(hourlyMax: number, kind = 'ntfy') {
  return settingsOf({ channels: { mail: deliveryTerms(kind, channelTerms.parse({ hourlyMax })) } });
}

function notesOf({ sent }: Watchroom): readonly string[] {
  return sent.flatMap(({ message }) => message.notes);
}

/** Sends enough minor problems to reach the channel's rate limit. */
function roomAfterStorm(): Watchroom {
  const room = new Watchroom();
  for (let at = 0; at < 62; at++) {
    room.see(checkOf('db-1', `slight.part-${at}`, 'warning'));
    room.pass(31 * SECOND);
  }
  return room;
}

test('a critical problem is notified immediately after any number of minor ones', () => {
  const room = roomAfterStorm();
  const sinceMs = room.nowMs;
  room.see(checkOf('db-2', 'mysql.answers', 'critical'));
  room.pass(HOUR);
  expect(waitOf(room, 'mysql.answers', sinceMs)).toBe(30 * SECOND);
  expect(notesOf(room).at(-1)).toBe(
    'part of this message was delayed by the channel limit of 60 messages per hour',
  );
});

test('many critical problems are notified promptly, near the hourly limit', () => {
  const room = roomAfterStorm();
  const waits: number[] = [];
  const begun = Array.from({ length: 300 }, (_, at) => {
    const check = `bad.part-${at}`;
    const sinceMs = room.nowMs;
    room.see(checkOf('db-2', check, 'critical'));
    room.pass(MINUTE);
    return { check, sinceMs };
  });
  room.pass(HOUR);
  for (const { check, sinceMs } of begun) waits.push(waitOf(room, check, sinceMs));
  expect(Math.max(...waits)).toBeLessThanOrEqual(GROUP_WAIT + 2 * MINUTE);
  expect(busiestHour(room)).toBeLessThanOrEqual(75);
});

test.each([
  [1, 'ntfy', 5, 13],
  [2, 'pagerduty', 5, 13],
  [5, 'webhook', 5, 16],
  [24, 'mail', 5, 30],
  [60, 'webhook', 2, 66],
  [60, 'pagerduty', 2, 66],
])(
  'a limit of %i on %s is announced once, and delays no warning by over %i minutes, across restarts',
  (hourlyMax, kind, minutes, messagesMax) => {
    const settings = limitedTo(hourlyMax, kind);
    const room = new Watchroom(settings);
    const begun = Array.from({ length: 240 }, (_, at) => {
      const [check, sinceMs] = [`slight.part-${at}`, room.nowMs];
      if (at % 7 === 6) room.restart(settings);
      room.see(checkOf('db-1', check, 'warning'));
      room.pass((31 + (at % 5)) * SECOND);
      return { check, sinceMs };
    });
    room.pass(HOUR);
    const waits = begun.map(({ check, sinceMs }) => waitOf(room, check, sinceMs));
    expect(Math.max(...waits)).toBeLessThanOrEqual(GROUP_WAIT + minutes * MINUTE);
    expect(busiestHour(room)).toBeLessThanOrEqual(messagesMax);
    const announced = notesOf(room).filter((note) => note.includes('combined into digests'));
    expect(announced).toEqual([expect.stringContaining(`limit of ${hourlyMax} message`)]);
    // It precedes the first delay.
    expect(notesOf(room)[0]).toBe(announced[0]);
  },
);

test.each([
  ['a new', 'app.second', 'warning'],
  ['a worsened', 'app.first', 'critical'],
] as const)('the explanation of %s problem names the limit and the time', (_, check, severity) => {
  const room = new Watchroom(limitedTo(1));
  room.see(checkOf('db-1', 'app.first', 'warning'));
  room.pass(MINUTE);
  const withheld = checkOf('db-1', check, severity);
  room.see(withheld);
  room.pass(2 * MINUTE);
  const hold = room.engine.problem(withheld.key, room.nowMs)?.hold;
  expect(hold && suppressionText(hold, String)).toContain('limit of 1 message per hour');
  room.pass(HOUR);
  // Earlier versions read this reason and time from the database.
  expect(hold).toMatchObject({ by: 'gathering', untilMs: room.sent[1]?.atMs });
});

test('recoveries alone do not exceed a small limit', () => {
  const room = new Watchroom(limitedTo(1));
  for (const severity of ['warning', 'ok'] as const) {
    room.see(checkOf('db-1', 'app.first', severity));
    room.pass(10 * MINUTE);
  }
  room.pass(HOUR);
  expect(room.sent.map(({ message }) => message.kind)).toEqual(['problem', 'recovery']);
  expect(busiestHour(room)).toBe(1);
});

test('one digest holds both recoveries and closed problems', () => {
  const room = roomAfterStorm();
  room.pass(2 * MINUTE);
  room.take();
  room.engine.forget([checkOf('db-1', 'slight.part-1', 'ok').key], room.nowMs);
  room.see(checkOf('db-1', 'slight.part-2', 'ok'));
  room.pass(2 * MINUTE);
  expect(room.sent.map(({ message }) => message.incidents.length)).toEqual([2]);
});

test.each([
  [['gone'], /#2 was withheld and has since been closed without a recovery$/],
  [['ok'], /#2 was withheld and has since resolved$/],
  [['gone', 'gone'], /#2, #3 were withheld and have since been closed without a recovery$/],
  [['ok', 'gone'], /#2, #3 were withheld and have since ended, some without a recovery$/],
  [['gone', 'ok', 'ok'], /were withheld and have since ended, some without a recovery$/],
])('a digest calls withheld problems that ended as %j resolved only if they did', (ends, note) => {
  const room = new Watchroom(
    settingsOf({ channels: { mail: channelTerms.parse({ hourlyMax: 1 }) } }),
  );
  const problem = (name: string) => checkOf('db-1', `app.${name}`, 'warning');
  room.see(problem('first'));
  room.pass(MINUTE);
  room.see(...ends.map((_, at) => problem(`${at}`)));
  room.pass(MINUTE);
  for (const [at, end] of ends.entries()) {
    if (end === 'ok') room.see({ ...problem(`${at}`), severity: 'ok' });
    else room.engine.forget([problem(`${at}`).key], room.nowMs);
  }
  room.see(problem('last'));
  room.pass(10 * MINUTE);
  expect(room.sent.at(-1).message.notes.at(-1)).toMatch(note);
});
