// Prints the test files that .ci/run retries, given the results file of a suite.
import { readFileSync } from 'node:fs';
import { filesToRetry } from './lib/test-results.mjs';

const results = JSON.parse(readFileSync(process.argv[2] ?? 'var/test-results/last.json', 'utf8'));
for (const file of filesToRetry(results)) process.stdout.write(`${file}\n`);
