import { availableParallelism } from 'node:os';
import { suiteConfig } from '../support/suite-config.ts';

/** Boots Debian 13 in QEMU, and installs the packages there. Needs root and a core for each guest. */
export default suiteConfig({
  include: ['tests/vm/*.test.ts'],
  globalSetup: ['tests/package/support/pack.ts', 'tests/vm/support/set-up.ts'],
  maxWorkers: availableParallelism(),
  hookTimeout: 1_800_000,
  testTimeout: 3_600_000,
});
