// For `setupFiles`: fails a test or a file that leaves something behind. Runs before each file.
import { appendFileSync, rmSync } from 'node:fs';
import { aroundAll, aroundEach, type RunnerTestSuite, TestRunner } from 'vitest';
import { Scope } from './scope';
import { createTemporaryDirectory } from './temporary-directory';

/** If set, leaks are appended to this file instead of failing tests. */
const REPORT = process.env.OPSBRO_TEST_LEAK_REPORT;

const directory = createTemporaryDirectory();
process.env.TMPDIR = directory;
// Starts before the test file is imported, to include its top-level code.
const fileScope = new Scope(directory);

// biome-ignore lint/correctness/noEmptyPattern: Vitest reads fixture names from this pattern.
aroundAll(async (runFile, {}, file) => {
  await runFile();
  const leaks = await fileScope.end();
  rmSync(directory, { recursive: true, force: true });
  report(file.name, leaks);
});

aroundEach(async (runTest, { task }) => {
  if (task.concurrent || sharesFixtures(task.suite ?? task.file)) return await runTest();
  const scope = new Scope(directory, fileScope);
  await runTest();
  report(task.fullName, await scope.end());
});

/** A fixture that outlives a test may own what the test creates, so only the file is checked. */
function sharesFixtures(suite: RunnerTestSuite): boolean {
  const { beforeAll, afterAll } = TestRunner.getSuiteHooks(suite);
  if (beforeAll.length + afterAll.length > 0) return true;
  return suite !== suite.file && sharesFixtures(suite.suite ?? suite.file);
}

function report(name: string, leaks: readonly string[]): void {
  if (leaks.length === 0) return;
  const text = `${name} left behind:\n${[...new Set(leaks)].map((leak) => `  - ${leak}\n`).join('')}`;
  if (!REPORT) throw new Error(text);
  appendFileSync(REPORT, `${text}\n`);
}
