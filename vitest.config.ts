import { availableParallelism } from 'node:os';
import { ShuffledFiles } from './tests/support/shuffled-files.ts';
import { suiteConfig } from './tests/support/suite-config.ts';

/** Changes process state that a library reads when it is loaded. */
const ISOLATED = 'tests/agent/collectors/portable-machine-failure.test.ts';
/** Each of these has its own configuration. */
const OTHER_SUITES =
  'tests/{e2e,bench,fixtures,game-day,lab,hosts,package,services,upgrade,vm,windows}/**';
/** Tests that wait for real processes or real time, and long simulations. */
const SLOW = [
  'tests/scripts/launcher*.test.ts',
  'tests/{hostile,integration,simulation}/**/*.test.ts',
  'tests/**/*.slow.test.ts',
];
/** Most of these need a database. */
const SERVER = ['tests/server/**/*.test.ts'];

export default suiteConfig({
  projects: [
    {
      extends: true,
      test: {
        name: 'unit',
        include: ['tests/**/*.test.ts'],
        exclude: [OTHER_SUITES, ISOLATED, ...SERVER, ...SLOW],
      },
    },
    { extends: true, test: { name: 'unit-isolated', include: [ISOLATED], isolate: true } },
    { extends: true, test: { name: 'server', include: SERVER, exclude: SLOW } },
    {
      extends: true,
      test: {
        name: 'slow',
        include: SLOW,
        testTimeout: 400_000,
        hookTimeout: 400_000,
        // Many of these polls start a process.
        expect: { poll: { timeout: 60_000, interval: 250 } },
      },
    },
  ],
  globalSetup: [
    'tests/support/test-database-setup.ts',
    'tests/support/leaks/temporary-directory.ts',
  ],
  setupFiles: [
    'tests/support/seed.ts',
    'tests/support/short-run-children.ts',
    'tests/support/leaks/guard.ts',
  ],
  // These workers run the database for long enough to profit from optimising it, but not
  // from inlining or from frequent garbage collections.
  execArgv: [
    '--no-turbo-inlining',
    '--no-flush-bytecode',
    '--single-threaded-gc',
    '--min-semi-space-size=32',
    '--max-semi-space-size=32',
  ],
  sequence: { sequencer: ShuffledFiles },
  // Many tests wait for the disk, so one extra worker keeps the cores busy.
  maxWorkers: availableParallelism() + 1,
  // These timeouts detect a hang; they are not speed limits.
  testTimeout: 120_000,
  hookTimeout: 120_000,
  expect: { poll: { timeout: 60_000 } },
});
