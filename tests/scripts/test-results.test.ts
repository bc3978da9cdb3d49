import { expect, test } from 'vitest';
import { summarize, type TestResult } from '@/scripts/lib/test-results.mjs';

const result = (name: string, state: TestResult['state'], retries = 0) => ({
  file: 'a.test.ts',
  name,
  state,
  retries,
  durationMs: 1,
});

test('the summary lists retries, failures and tests that no suite ran', () => {
  const { text, skipped } = summarize([
    result('on PostgreSQL', 'skipped'),
    result('on PostgreSQL', 'passed'),
    result('never', 'skipped'),
    result('flaky', 'passed', 1),
    result('broken', 'failed', 1),
  ]);
  expect(skipped.map(({ name }) => name)).toEqual(['never']);
  expect(text.trimEnd().split('\n')).toEqual([
    'Skipped: a.test.ts > never',
    'Retried: a.test.ts > flaky',
    'Failed: a.test.ts > broken',
    '2 passed, 1 failed, 1 skipped',
  ]);
});
