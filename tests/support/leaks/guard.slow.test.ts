import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { JsonTestResults } from 'vitest/node';

const directory = mkdtempSync(join(tmpdir(), 'opsbro-leaks-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Runs samples under the guard, and returns the errors of each file and test by its name. */
async function runSamples(filter: string, variables: Record<string, string> = {}) {
  const output = join(directory, 'results.json');
  const words = [
    ...['node_modules/vitest/vitest.mjs', 'run', filter],
    ...['--config=tests/fixtures/leaks/vitest.config.ts'],
    ...['--reporter=json', `--outputFile=${output}`],
  ];
  const env = { ...process.env, OPSBRO_TEST_LEAK_REPORT: '', ...variables };
  const [status] = await once(spawn(process.execPath, words, { env, stdio: 'ignore' }), 'exit');
  const { testResults }: JsonTestResults = JSON.parse(readFileSync(output, 'utf8'));
  const errors = new Map<string, string>();
  for (const { name, message, assertionResults } of testResults) {
    errors.set(basename(name), message);
    for (const { title, failureMessages } of assertionResults) {
      errors.set(title, failureMessages?.join('\n') ?? '');
    }
  }
  return { status, errors };
}

describe('a leak', () => {
  let errors: Map<string, string>;
  beforeAll(async () => {
    ({ errors } = await runSamples('leaking', { OPSBRO_TEST_LEAK_WAIT_MS: '200' }));
  });

  test.each([
    ['child', /process \d+ \(true\)\n +from .*leaking\.sample\.ts:\d+/],
    ['detached child', /process \d+ \(sleep 60\)\n +from .*leaking\.sample\.ts:\d+/],
    ['orphan', /descendant process \d+ \(.*sleep 61/],
    ['orphan without an environment', /descendant .*sleep 62.*\n +from .*leaking\.sample\.ts:\d+/],
    ['timer', /timer of 60000 ms\n +from .*leaking\.sample\.ts:\d+/],
    ['unreferenced interval', /interval of 10 ms\n +from .*leaking\.sample\.ts:\d+/],
    ['sleep', /timer of 60000 ms\n +from .*leaking\.sample\.ts:\d+/],
    ['server and socket', /TCP server.*TCP socket\n +from [^\n]*leaking\.sample\.ts:\d+/s],
    ['UDP socket', /UDP socket\n +from .*leaking\.sample\.ts:\d+/],
    ['worker', /worker thread\n +from .*leaking\.sample\.ts:\d+/],
    ['watcher', /file watcher\n +from .*leaking\.sample\.ts:\d+/],
    ['write', /file write\n +from .*leaking\.sample\.ts:\d+/],
    ['file', /temporary file litter/],
    ['fake timers', /- fake timers/],
    ['environment', /changed environment variable LEFT_BEHIND/],
    ['working directory', /changed working directory \//],
    ['umask', /changed umask 123/],
  ])('fails its test: %s', (name, message) => {
    expect(errors.get(name)).toMatch(message);
  });

  test('is not reported again for its file', () => {
    expect(errors.get('leaking.sample.ts')).toBe('');
  });

  test('fails a file with shared fixtures at its end', () => {
    expect(errors.get('is checked with its file')).toBe('');
    expect(errors.get('leaking-file.sample.ts')).toMatch(/1000 ms.*2000 ms.*3000 ms/s);
  });
});

test('resources that are closing or shared are not leaks', async () => {
  const { status, errors } = await runSamples('clean');
  expect([...errors].filter(([, error]) => error !== '')).toEqual([]);
  expect(status).toBe(0);
});

test('OPSBRO_TEST_LEAK_REPORT collects leaks without failing', async () => {
  const report = join(directory, 'report.txt');
  const { status } = await runSamples('leaking-file', { OPSBRO_TEST_LEAK_REPORT: report });
  expect(status).toBe(0);
  expect(readFileSync(report, 'utf8')).toContain('leaking-file.sample.ts left behind');
});
