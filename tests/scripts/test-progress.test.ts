import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readProgress, withProgress } from '@/scripts/test-queue/progress.mjs';
import { checkoutFingerprint } from '@/scripts/test-queue/working-tree.mjs';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-progress-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const PASSED = { tests: [{ state: 'passed' }] };
const FAILED = { failure: 'a test failed', tests: [{ state: 'failed' }] };
const REPEATED = { tests: [{ state: 'passed', name: 'second run' }] };

test.each([
  ['keeps a passed job', {}, PASSED, PASSED],
  ['keeps a failed test', {}, FAILED, FAILED],
  ['repeats an interrupted job', {}, { ...PASSED, failure: 'interrupted' }, REPEATED],
  ['repeats a killed job', {}, { failure: 'exit status SIGKILL', tests: [] }, REPEATED],
  ['repeats a preparation', { isPreparation: true }, PASSED, REPEATED],
])('a resumed run %s', async (_, traits, first, expected) => {
  const job = { name: 'job', ...traits };
  const run = (result, progress) =>
    withProgress(async () => ({ ...result, job }), directory, progress)(job);
  await run(first, { checkout: 'a', finished: {} });
  expect(await run(REPEATED, readProgress(directory, 'a'))).toEqual({ ...expected, job });
});

test('only a run of the same checkout resumes', () => {
  expect(() => readProgress(directory, 'a')).toThrow('No run to resume');
  withProgress(async () => PASSED, directory, { checkout: 'a', finished: {} });
  expect(() => readProgress(directory, 'b')).toThrow('has changed');
});

test('every change to the checkout changes its fingerprint, except to ignored files', () => {
  const env = { PATH: process.env.PATH };
  const shell = (script: string) => execFileSync('sh', ['-ec', script], { cwd: directory, env });
  const commit = 'git add -A; git -c user.name=test -c user.email=test@example.org commit -qm test';
  writeFileSync(join(directory, '.gitignore'), 'log\n');
  const steps = [
    `git init -qb main; echo 1 >a; ${commit}`,
    'echo 2 >a',
    'echo 3 >a',
    'echo 1 >new',
    'rm a',
    `echo 2 >new; ${commit}`,
  ];
  const fingerprints = steps.map((step) => {
    shell(step);
    return checkoutFingerprint(directory);
  });
  expect(new Set(fingerprints).size).toBe(steps.length);
  shell('echo 1 >log');
  expect(checkoutFingerprint(directory)).toBe(fingerprints.at(-1));
});
