import { suiteConfig } from '../support/suite-config.ts';

/** The dashboard in Chromium, against a real server and agent. */
export default suiteConfig({
  projects: [
    { extends: true, test: { name: 'own-server', include: ['tests/e2e/*.test.ts'] } },
    {
      extends: true,
      test: {
        name: 'shared-server',
        include: ['tests/e2e/shared-server/*.test.ts'],
        globalSetup: ['tests/e2e/shared-server/launch-once.ts'],
      },
    },
  ],
  globalSetup: ['tests/e2e/support/build.ts'],
  setupFiles: ['tests/support/seed.ts', 'tests/support/short-run-children.ts'],
  fileParallelism: false,
  // These timeouts detect a hang; they are not speed limits.
  testTimeout: 600_000,
  hookTimeout: 600_000,
});
