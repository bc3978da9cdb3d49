import { suiteConfig } from '../support/suite-config.ts';

/** A short run of each fault scenario. `npm run lab` runs them at full length. */
export default suiteConfig({
  include: ['tests/lab/**/*.test.ts'],
  globalSetup: ['tests/e2e/support/build.ts'],
  fileParallelism: false,
  testTimeout: 900_000,
});
