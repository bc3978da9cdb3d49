import { expect, test } from 'vitest';
import { checkOf, HOUR, MINUTE, nodeOf, Watchroom } from './fleet';

function idsOf(room: Watchroom): readonly string[] {
  return room.sent.map(({ message }) => message.id);
}

test('reminders are not deduplicated against an earlier incident with the same cause', () => {
  const room = new Watchroom();
  for (const node of ['db-1', 'web-7']) {
    room.see(nodeOf(node, 'critical', { sinceMs: room.nowMs }));
    room.pass(9 * HOUR);
    room.see(nodeOf(node, 'ok', { sinceMs: room.nowMs }));
    room.pass(15 * HOUR);
  }
  expect(room.sent.map(({ message }) => message.kind)).toEqual(
    ['db-1', 'web-7'].flatMap(() => ['problem', 'reminder', 'reminder', 'recovery']),
  );
  expect(new Set(idsOf(room)).size).toBe(8);
});

test('an ongoing problem is notified again after a gap in monitoring', () => {
  const room = new Watchroom();
  const disks = checkOf('db-1', 'linux.disks', 'critical', { sinceMs: room.nowMs });
  for (let round = 0; round < 2; round++) {
    room.see(disks);
    room.pass(HOUR);
    room.engine.forget([disks.key], room.nowMs);
    room.pass(10 * MINUTE);
  }
  expect(room.sent.map(({ message }) => message.kind)).toEqual(
    [1, 2].flatMap(() => ['problem', 'closed']),
  );
  expect(new Set(idsOf(room)).size).toBe(4);
});
