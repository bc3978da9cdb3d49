import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { fixturePath } from '../../scripts/record-host/fixture-path.mjs';
import { PROJECT } from './launched';

/** Leaves 70 of the 260 characters of MAX_PATH for the location of the checkout. */
const PATH_LENGTH_MAX = 190;
const INVALID_NAME = /[<>:"\\|?*\p{Cc}]|[. ]$|^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/iu;

const git = spawnSync('git', ['ls-files', '-z'], { cwd: PROJECT, encoding: 'utf8' });
const tracked = git.status === 0 ? git.stdout.split('\0').filter(Boolean) : [];

function isValidOnWindows(path: string): boolean {
  return path.length <= PATH_LENGTH_MAX && !path.split('/').some((name) => INVALID_NAME.test(name));
}

describe.skipIf(tracked.length === 0)('tracked paths', () => {
  test('are valid on Windows', () => {
    expect(tracked.filter((path) => !isValidOnWindows(path))).toEqual([]);
  });

  test('do not collide on a case-insensitive file system', () => {
    const sorted = tracked.map((path) => path.toLowerCase()).sort();
    expect(sorted.filter((path, index) => path === sorted[index - 1])).toEqual([]);
  });
});

test.each(['sys/pci0000:00/class', 'serial\\x2dgetty.slice', 'a%3A*?'])(
  'the recorder encodes %s reversibly',
  (path) => {
    expect(isValidOnWindows(path)).toBe(false);
    expect(isValidOnWindows(fixturePath(path))).toBe(true);
    expect(decodeURIComponent(fixturePath(path))).toBe(path);
  },
);
