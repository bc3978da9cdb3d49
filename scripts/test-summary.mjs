// Summarizes the suites of a CI run, and fails if a test that should have run was skipped by all.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { mergeRetry, summarize } from './lib/test-results.mjs';

/** Test files that need something that .ci/run cannot install. */
const MAY_SKIP = [
  // A Docker engine.
  'tests/services/docker.test.ts',
  // A network interface besides loopback.
  'tests/server/api/http/listen.test.ts',
  'tests/server/api/http/public-urls.test.ts',
];

const directory = process.argv[2] ?? 'var/test-results';
const { text, skipped } = summarize(
  readdirSync(directory)
    .filter((name) => name.endsWith('.json') && !name.endsWith('-retry.json'))
    .flatMap((name) => mergeRetry(read(name), read(name.replace('.json', '-retry.json')))),
);
const unexpected = new Set(
  skipped.map(({ file }) => file).filter((file) => !MAY_SKIP.includes(file)),
);
// Many tests need root, so only a run as root can be complete.
if (unexpected.size > 0 && process.getuid?.() === 0) {
  console.error(
    `Unexpected skips in ${[...unexpected].join(', ')}. Install what they need in .ci/run.`,
  );
  process.exitCode = 1;
}
process.stdout.write(text);

/**
 * @param {string} name
 * @returns {import('./lib/test-results.mjs').TestResult[]}
 */
function read(name) {
  const path = join(directory, name);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : [];
}
