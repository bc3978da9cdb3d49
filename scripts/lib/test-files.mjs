import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './set-up.mjs';

/**
 * @param {RegExp} pattern
 * @returns {string[]} test files whose text matches, relative to the project root
 */
export function testFilesMatching(pattern) {
  return readdirSync(join(root, 'tests'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== 'fixtures')
    .flatMap(({ name }) =>
      readdirSync(join(root, 'tests', name), { recursive: true, encoding: 'utf8' }).map((path) =>
        join('tests', name, path),
      ),
    )
    .filter((path) => path.endsWith('.test.ts'))
    .filter((path) => pattern.test(readFileSync(join(root, path), 'utf8')));
}

/** @returns {string[]} the files with tests that run only on PostgreSQL */
export function postgresOnlyFiles() {
  return testFilesMatching(/!onPostgres|runIf\(onPostgres/);
}
