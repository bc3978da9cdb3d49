import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { RemediationLoops } from '@/agent/compliance/safeguards/remediation-loops';
import { QuietLog } from '@/tests/support/quiet-log';

const HOUR_MS = 3_600_000;
const by = (rule: string, version = '1') => ({ rule, version });

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-fights-'));
});
afterEach(() => rmSync(directory, { recursive: true }));
const open = () => new RemediationLoops({ log: new QuietLog(), directory });

/** Remediates `/x` in each run, `everyMs` apart, with a restart between runs. */
function mend(rule: string, times: number, everyMs = 0): void {
  for (let at = 0; at < times; at++) open().ran(by(rule), ['/x'], at * everyMs);
}

test('a change that is always reverted is remediated three times, at any pace', () => {
  mend('a', 2, 12 * HOUR_MS);
  expect(open().refusal('/x', by('a'), 24 * HOUR_MS)).toBeUndefined();
  open().ran(by('a'), ['/x'], 24 * HOUR_MS);
  expect(open().refusal('/x', by('a'), 24 * HOUR_MS)).toContain(
    'something reverted each remediation',
  );
  expect(open().refusal('/x', by('b'), 24 * HOUR_MS)).toBeUndefined();
});

test('a freeze ends by timeout, a new rule version or manual action', () => {
  mend('a', 3);
  expect(open().refusal('/x', by('a'), 6 * HOUR_MS - 1)).toContain(
    'enforcement resumes after 6 hours',
  );
  expect(open().refusal('/x', by('a'), 6 * HOUR_MS)).toBeUndefined();
  const loops = open();
  expect(loops.refusal('/x', by('a', '2'), 0)).toBeUndefined();
  expect(loops.refusal('/x', by('a'), 0), 'to ask changes nothing').toContain(
    'remediation loop on /x',
  );
  loops.forget();
  expect(open().refusal('/x', by('a'), 0)).toBeUndefined();
});

test('two conflicting rules are named, and both resume when one changes', () => {
  for (const rule of ['a', 'b', 'a', 'b', 'a']) open().ran(by(rule), ['/x'], 0);
  expect(open().refusal('/x', by('b'), 0)).toContain('a and b conflict');
  open().ran(by('a', '2'), [], 0);
  expect(open().refusal('/x', by('b'), 0)).toBeUndefined();
});

test('many commands in one run, or remediations between clean runs, are not a loop', () => {
  const loops = open();
  loops.ran(by('a'), Array(28).fill('/x'), 0);
  for (let run = 0; run < 20; run++) loops.ran(by('a'), run % 5 === 4 ? ['/x'] : [], 0);
  expect(loops.refusal('/x', by('a'), 0)).toBeUndefined();
});

test('many rules that each set one line of a file are not a loop', () => {
  for (const rule of ['a', 'b', 'c', 'd']) open().ran(by(rule), ['/x'], 0);
  expect(open().refusal('/x', by('a'), 0)).toBeUndefined();
});
