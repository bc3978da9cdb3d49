import { suiteConfig } from '../support/suite-config.ts';

/** The Windows agent under Wine, in a network namespace. See docs/operations/windows.md. */
export default suiteConfig({
  include: ['tests/windows/**/*.test.ts'],
  testTimeout: 300_000,
  hookTimeout: 900_000,
  expect: { poll: { timeout: 120_000, interval: 1_000 } },
});
