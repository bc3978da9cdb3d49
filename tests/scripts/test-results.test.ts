import { expect, test } from 'vitest';
import { summarize } from '@/scripts/lib/test-results.mjs';
import { report } from '@/scripts/test-queue/report.mjs';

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
  const docker = outcome('docker', [result('one', 'skipped', 'tests/services/docker.test.ts')]);
  expect(report([docker], complete).hasPassed).toBe(true);
});
