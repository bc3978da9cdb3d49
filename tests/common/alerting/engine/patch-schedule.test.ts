import { expect, test } from 'vitest';
import type { Condition } from '@/common/alerting/alert';
import { HOUR, START_MS, Watchroom } from './fleet';

const after = (run: number, severity: Condition['severity'], gaps = 'a'): Condition => ({
  key: 'external:patch-schedule-1',
  kind: 'external',
  check: 'patch.schedule-1',
  severity,
  nodeId: null,
  nodeName: '',
  zone: '',
  groups: [],
  isFlapping: false,
  sinceMs: START_MS,
  text: `Scheduled patch run ${run} is incomplete.`,
  variant: gaps,
});

test('a schedule whose runs stay incomplete notifies once, and again when one is complete', () => {
  const room = new Watchroom();
  for (let run = 2; run < 12; run++) {
    room.see(after(run, 'warning'));
    room.pass(24 * HOUR);
  }
  room.see(after(12, 'ok'));
  room.pass(HOUR);
  expect(room.sent.map(({ message }) => message.kind)).toEqual(['problem', 'recovery']);
});

test('a run with other gaps notifies again', () => {
  const room = new Watchroom();
  for (const [run, gaps] of ['a', 'a', 'a b', 'a b'].entries()) {
    room.see(after(run, 'warning', gaps));
    room.pass(24 * HOUR);
  }
  expect(room.sent.map(({ message }) => message.kind)).toEqual(['problem', 'update']);
  expect(JSON.stringify(room.sent[1]?.message)).toContain('run 2 is incomplete');
});
