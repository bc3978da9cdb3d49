import { expect, test } from 'vitest';
import { summarize } from '@/scripts/lib/test-results.mjs';
import { report } from '@/scripts/test-queue/report.mjs';
import { filesToRetry, mergeRetry } from '@/scripts/test-queue/retry.mjs';

const result = (name: string, state: string, file = 'a.test.ts') => ({
  file,
  name,
  state,
  durationMs: 1,
});

const outcome = (name: string, tests: ReturnType<typeof result>[], failure?: string) => ({
  job: { name, command: [], needs: [], timing: { cpuSeconds: 1, seconds: 1 } },
  tests,
  failure,
  timings: {},
});

test('the summary lists failures and tests that no suite ran', () => {
  const { text, skipped } = summarize([
    result('on PostgreSQL', 'skipped'),
    result('on PostgreSQL', 'passed'),
    result('never', 'skipped'),
    result('broken', 'failed'),
  ]);
  expect(skipped.map(({ name }) => name)).toEqual(['never']);
  expect(text.trimEnd().split('\n')).toEqual([
    'Skipped: a.test.ts > never',
    'Failed: a.test.ts > broken',
    '1 passed, 1 failed, 1 skipped',
  ]);
});

test('the summary gives the reason for a skip', () => {
  const { text } = summarize([{ ...result('mounts', 'skipped'), reason: 'needs root' }]);
  expect(text).toContain('Skipped: a.test.ts > mounts (needs root)\n');
});

test.each(['NOT RUN: stopped after 1 minutes', 'exit status 1'])(
  'a job that ends with "%s" fails the run, although no test failed',
  (failure) => {
    const outcomes = [outcome('quick', [result('one', 'passed')]), outcome('hosts', [], failure)];
    const { text, hasPassed } = report(outcomes, { allowsSkips: true });
    expect(hasPassed).toBe(false);
    expect(text).toContain(`Failed: hosts > ${failure}\n1 passed, 1 failed, 0 skipped\n`);
  },
);

test('a complete run fails on a skip, unless another job ran the test or it is expected', () => {
  const skip = outcome('quick', [result('one', 'skipped')]);
  const complete = { allowsSkips: false };
  expect(report([skip], complete)).toEqual({
    hasPassed: false,
    text: expect.stringContaining('Unexpected skips in a.test.ts'),
  });
  expect(report([skip], { allowsSkips: true }).hasPassed).toBe(true);
  expect(report([skip, outcome('pg', [result('one', 'passed')])], complete).hasPassed).toBe(true);
  expect(report([skip], { ...complete, maySkip: ['a.test.ts'] }).hasPassed).toBe(true);
  expect(report([skip], { ...complete, maySkip: ['b.test.ts'] }).hasPassed).toBe(false);
  const expected = result('one', 'skipped', 'tests/server/api/http/listen.test.ts');
  expect(report([outcome('server', [expected])], complete).hasPassed).toBe(true);
});

/** A job whose files each have one test, in the given state. */
function batch(states: Record<string, string>, suite = 'hosts') {
  const tests = Object.entries(states).map(([file, state]) => result('one', state, file));
  const failure = Object.values(states).includes('failed') ? 'a test failed' : undefined;
  const { job, ...rest } = outcome('batch', tests, failure);
  return { ...rest, job: { ...job, suite, files: Object.keys(states) } };
}

test('failed files are retried only if that can clear every failure', () => {
  const flaky = batch({ a: 'passed', b: 'failed' });
  expect(filesToRetry([flaky, batch({ c: 'passed' })])).toEqual(['b']);
  for (const other of [
    outcome('lint', [], 'exit status 1'),
    outcome('quick', [result('one', 'failed')], 'a test failed'),
    { ...batch({ c: 'passed' }), failure: 'exit status 1' },
    { ...batch({ c: 'failed', d: 'passed' }), tests: [result('one', 'failed', 'c')] },
    batch({ c: 'failed' }, 'server'),
    batch({ c: 'failed', d: 'pending' }),
    batch({ 'tests/hosts/coordination.test.ts': 'failed' }),
    batch({ c: 'failed', d: 'failed', e: 'failed', f: 'failed' }),
  ]) {
    expect(filesToRetry([flaky, other])).toEqual([]);
  }
});

test('a retry decides the verdict, and the first failure stays listed', () => {
  const first = [batch({ a: 'passed', b: 'failed' })];
  const after = (...second) => report(mergeRetry(first, second), { allowsSkips: false });
  expect(after(batch({ b: 'passed' }))).toEqual({
    hasPassed: true,
    text: expect.stringContaining('Retried: b > one\n2 passed, 0 failed, 0 skipped'),
  });
  expect(after(batch({ b: 'failed' })).hasPassed).toBe(false);
  expect(after().hasPassed).toBe(false);
});
