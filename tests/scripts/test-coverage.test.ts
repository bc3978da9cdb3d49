import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '@/scripts/lib/set-up.mjs';
import { testFilesMatching } from '@/scripts/lib/test-files.mjs';
import { coveredPaths } from '@/scripts/test-queue/dependents.mjs';
import { GATE_PATHS, GATE_POSTGRES_FILE } from '@/scripts/test-queue/gate.mjs';
import { PATH_TABLE } from '@/scripts/test-queue/path-table.mjs';
import { NEWEST_RELEASE } from '../upgrade/support/paths';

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

test.each([
  ['the gate', [...GATE_PATHS, GATE_POSTGRES_FILE]],
  [
    'the path table',
    PATH_TABLE.flatMap(({ paths, runs = [], affects = [] }) => [...paths, ...runs, ...affects]),
  ],
])('%s names existing paths, and the newest release', (_, paths) => {
  expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
  expect(paths).toContain(`tests/upgrade/release-${NEWEST_RELEASE.number}-data.test.ts`);
});
