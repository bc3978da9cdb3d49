import { suiteConfig } from '../support/suite-config.ts';

/** Causes faults on hosts with the installed packages, and checks the notifications. Needs root. */
export default suiteConfig({
  include: ['tests/game-day/*.test.ts'],
  globalSetup: ['tests/package/support/pack.ts'],
  // One hook runs every round.
  hookTimeout: 5_400_000,
});
