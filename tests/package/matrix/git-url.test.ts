import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { describe } from 'vitest';
import { testFirstRun, testRestore } from '../support/first-run';

// Installs the current commit; uncommitted changes are not included.
const source = `git+${pathToFileURL(process.cwd())}`;

describe.skipIf(!existsSync('.git'))('from a git URL', () => {
  describe('global install', () => {
    testRestore(testFirstRun({ source, isGlobal: true }));
  });

  describe('local install', () => {
    testRestore(testFirstRun({ source }));
  });
});
