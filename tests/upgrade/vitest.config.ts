import { suiteConfig } from '../support/suite-config.ts';

/** Compatibility of the current build in dist/ with each release. See docs/internals/testing.md. */
export default suiteConfig({
  include: ['tests/upgrade/**/*.test.ts'],
  globalSetup: ['tests/upgrade/support/build-release.ts'],
  maxWorkers: 2,
  testTimeout: 600_000,
  hookTimeout: 600_000,
  expect: { poll: { timeout: 60_000, interval: 500 } },
});
