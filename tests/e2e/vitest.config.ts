import { suiteConfig } from '../support/suite-config.ts';

/** The dashboard in Chromium, against a real server and agent. */
export default suiteConfig({
  include: ['tests/e2e/**/*.test.ts'],
  globalSetup: ['tests/e2e/support/build.ts'],
  fileParallelism: false,
  // These timeouts detect a hang; they are not speed limits.
  testTimeout: 300_000,
  hookTimeout: 400_000,
});
