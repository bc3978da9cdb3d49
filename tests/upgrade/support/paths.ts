import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export const RELEASE_COMMIT = 'eaac8416';

/** The two installations under test. Each has its programs in dist/. */
export const CURRENT = resolve(fileURLToPath(import.meta.url), '../../../..');
export const RELEASE = join(CURRENT, '.cache', `release-${RELEASE_COMMIT}`);

export const FIXTURES = join(CURRENT, 'tests/fixtures/release-1');
