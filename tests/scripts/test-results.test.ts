import { expect, test } from 'vitest';
import {
  filesToRetry,
  mergeRetry,
  summarize,
  type TestResult,
} from '@/scripts/lib/test-results.mjs';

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

const inFile = (file: string, name: string, state: TestResult['state']) => ({
  ...result(name, state),
  file,
});

test('only failed files are retried, and none if a retry cannot clear the suite', () => {
  const results = [inFile('a', 'one', 'passed'), inFile('b', 'two', 'failed')];
  expect(filesToRetry(results)).toEqual(['b']);
  expect(filesToRetry([...results, inFile('', 'unhandled error', 'failed')])).toEqual([]);
  expect(filesToRetry([...results, inFile('c', 'interrupted', 'pending')])).toEqual([]);
  expect(filesToRetry([...'abcde'].map((file) => inFile(file, 'one', 'failed')))).toEqual([]);
});

test('a retry replaces the results of its files, and the first failures stay listed', () => {
  const first = [
    inFile('a', 'one', 'passed'),
    inFile('b', 'two', 'skipped'),
    inFile('b', 'import or hook', 'failed'),
    inFile('c', 'three', 'failed'),
  ];
  const second = [inFile('b', 'two', 'passed'), inFile('c', 'three', 'failed')];
  expect(summarize(mergeRetry(first, second)).text.trimEnd().split('\n')).toEqual([
    'Retried: b > import or hook',
    'Retried: c > three',
    'Failed: c > three',
    '2 passed, 1 failed, 0 skipped',
  ]);
  expect(mergeRetry(first, [])).toEqual(first);
});
