import { expect, test } from 'vitest';
import { checkOf, HOUR, MINUTE, SECOND, Watchroom } from './fleet';

/** The delay until the notification. */
function waitOf(room: Watchroom, check: string, sinceMs: number): number {
  const told = room.sent.find(({ message }) =>
    message.incidents.some(({ title }) => title.startsWith(`${check} is critical`)),
  );
  return (told?.atMs ?? Number.POSITIVE_INFINITY) - sinceMs;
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
  const notes = room.sent.flatMap(({ message }) => message.notes);
  expect(notes[0]).toBe(
    'part of this message was delayed by the channel limit of 60 messages per hour',
  );
});

test('many critical problems are notified promptly within the channel rate limit', () => {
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
  expect(Math.max(...waits)).toBeLessThanOrEqual(11 * MINUTE);
  const times = room.sent.map(({ atMs }) => atMs);
  const inHour = times.map((fromMs) => {
    return times.filter((atMs) => atMs >= fromMs && atMs < fromMs + HOUR).length;
  });
  expect(Math.max(...inHour)).toBeLessThanOrEqual(60);
});
