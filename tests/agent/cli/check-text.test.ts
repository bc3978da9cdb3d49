import { expect, test } from 'vitest';
import { checkNote, reportStateText } from '@/agent/cli/format/check-text';

const out = { paint: (_, text) => text } as never;

test.each([
  ['ok', null, 3, '● ok load is 9'],
  ['ok', ['warning', 1], 1, '◐ retrying [unconfirmed warning] load is 9'],
  ['ok', ['warning', 1], 3, '◐ retrying [unconfirmed warning, attempt 1 of 3] load is 9'],
  ['ok', ['critical', 5], 3, '◐ retrying [unconfirmed critical] load is 9'],
  ['pending', ['unknown', 1], 1, '◌ pending [unconfirmed unknown] load is 9'],
  ['warning', ['critical', 1], 1, '◆ warning [unconfirmed critical] load is 9'],
])('a check that is %s with the soft state %j of %i reads "%s"', (state, last, attempts, text) => {
  const soft = last && { state: last[0], attempt: last[1] };
  const check = { state, soft, attempts, applies: true, output: 'load is 9' } as never;
  expect(`${reportStateText(check, out)} ${checkNote(check)}`).toBe(text);
});
