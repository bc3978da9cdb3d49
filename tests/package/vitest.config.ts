import { suiteConfig } from '../support/suite-config.ts';

/** Installs and runs the distributable packages outside the checkout. */
export default suiteConfig({
  projects: [project('package', 'tests/package'), project('matrix', 'tests/package/matrix')],
  fileParallelism: false,
  testTimeout: 900_000,
  // An install from a git URL includes a full build.
  hookTimeout: 1_800_000,
  expect: { poll: { timeout: 300_000, interval: 1_000 } },
});

function project(name: string, folder: string) {
  return {
    extends: true as const,
    test: {
      name,
      include: [`${folder}/*.test.ts`],
      globalSetup: ['tests/package/support/pack.ts'],
    },
  };
}
