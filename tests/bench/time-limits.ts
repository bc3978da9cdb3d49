/**
 * Runs the tests that measure a duration, one at a time, and enforces their targets.
 *
 *     npm run bench -- time-limits
 */
import { spawnSync } from 'node:child_process';
import { testFilesMatching } from '../../scripts/lib/test-files.mjs';

const files = testFilesMatching(/support\/(time-limit|survives)'/);
const env = { ...process.env, OPSBRO_TEST_TIMING: '1' };
for (const script of ['test:postgres', 'test:hosts']) {
  const words = ['run', script, '--', '--no-file-parallelism', ...files];
  if (spawnSync('npm', words, { stdio: 'inherit', env }).status !== 0) process.exitCode = 1;
}
