import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '@/scripts/lib/set-up.mjs';
import { testFilesMatching } from '@/scripts/lib/test-files.mjs';
import { coveredPaths } from '@/scripts/test-queue/dependents.mjs';

const RUNS_BUILT_PROGRAMS = /^tests\/(e2e|game-day|hosts|lab|package|services)\/(?!support|matrix)/;

test('tests of built programs name existing paths that they cover, for test:changed', () => {
  const files = testFilesMatching(/^/).map((file) => ({
    file,
    paths: coveredPaths(readFileSync(join(root, file), 'utf8')),
  }));
  const silent = files.filter(({ file, paths }) => RUNS_BUILT_PROGRAMS.test(file) && !paths.length);
  expect(silent, 'Add a first line such as "// Covers: agent/patching".').toEqual([]);
  const missing = files.flatMap(({ file, paths }) =>
    paths.filter((path) => !existsSync(join(root, path))).map((path) => `${file}: ${path}`),
  );
  expect(missing).toEqual([]);
});
