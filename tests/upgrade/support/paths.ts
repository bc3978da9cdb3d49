import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The checkout. Like each release's installation, it has its programs in dist/. */
export const CURRENT = resolve(fileURLToPath(import.meta.url), '../../../..');

export interface Release {
  readonly number: number;
  readonly commit: string;
  readonly installation: string;
  /** What this release added to the ones before it. */
  readonly fixtures: string;
}

function release(number: number, commit: string): Release {
  return {
    number,
    commit,
    installation: join(CURRENT, '.cache', `release-${commit}`),
    fixtures: join(CURRENT, `tests/fixtures/release-${number}`),
  };
}

export const RELEASE_1 = release(1, 'eaac8416');
export const RELEASE_2 = release(2, '0e43cffc');
export const RELEASE_3 = release(3, 'dfa1dc3d');
export const RELEASE_4 = release(4, 'c0d6745a');
export const RELEASE_5 = release(5, '9794c88c');
export const RELEASES = [RELEASE_1, RELEASE_2, RELEASE_3, RELEASE_4, RELEASE_5];
export const NEWEST_RELEASE = RELEASES.at(-1) as Release;

/** A custom pack that every version loads. */
export const FIXTURE_PACKS = join(RELEASE_1.fixtures, 'packs');
