import { suiteConfig } from '../support/suite-config.ts';

/** Hosts in containers and network namespaces, with real init systems. Needs root and Debian. */
export default suiteConfig({
  include: ['tests/hosts/**/*.test.ts'],
  globalSetup: ['tests/support/test-database-setup.ts', 'tests/hosts/support/build.ts'],
  fileParallelism: false,
  // These timeouts detect a hang; they are not speed limits.
  testTimeout: 900_000,
  hookTimeout: 900_000,
  expect: { poll: { timeout: 180_000, interval: 500 } },
});
