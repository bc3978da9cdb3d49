import { PROCESS_RETRIES, suiteConfig } from './tests/support/suite-config.ts';

/** Packs against the services that they monitor, from Debian's packages. */
export default suiteConfig({
  include: ['tests/services/**/*.test.ts'],
  fileParallelism: false,
  retry: PROCESS_RETRIES,
  testTimeout: 400_000,
  hookTimeout: 400_000,
});
