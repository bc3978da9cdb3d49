import { suiteConfig } from '../support/suite-config.ts';

/** Hosts in containers and network namespaces, with real init systems. Needs root and Debian. */
export default suiteConfig({
  include: ['tests/hosts/**/*.test.ts'],
  globalSetup: ['tests/support/test-database-setup.ts', 'tests/hosts/support/build.ts'],
  fileParallelism: false,
  // These timeouts detect a hang; they are not speed limits.
  testTimeout: 300_000,
  hookTimeout: 600_000,
});
