import { suiteConfig } from '../support/suite-config.ts';

/** Packs against the services that they monitor, from Debian's packages. */
export default suiteConfig({
  include: ['tests/services/**/*.test.ts'],
  fileParallelism: false,
  testTimeout: 400_000,
  hookTimeout: 400_000,
  expect: { poll: { timeout: 120_000, interval: 250 } },
});
