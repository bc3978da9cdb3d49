import * as fc from 'fast-check';

/** Every run uses the same seed unless `OPSBRO_TEST_SEED` selects another. */
export const TEST_SEED = Number(process.env.OPSBRO_TEST_SEED ?? 1);

fc.configureGlobal({ seed: TEST_SEED });
