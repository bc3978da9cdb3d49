import { execFileSync, spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { compareApkVersions } from '@/common/base/package-versions/apk-version';
import { compareInstalled } from '@/common/base/package-versions/compare-installed';
import { compareDebVersions } from '@/common/base/package-versions/deb-version';
import { compareRpmVersions } from '@/common/base/package-versions/rpm-version';
import { seededRandom } from '@/common/base/random';

const SEED = 20_270_108;
const PIECES = [
  '0',
  '1',
  '2',
  '9',
  '10',
  '01',
  '18446744073709551616',
  '.',
  '.',
  '+',
  '~',
  'a',
  'B',
  'rc',
];

const isInstalled = (program: string): boolean => spawnSync(program, ['--version']).status === 0;

/** Pairs that share a beginning, because unrelated versions differ in their first digit. */
function versionPairs(count: number, pieces: readonly string[]): (readonly [string, string])[] {
  const random = seededRandom(SEED);
  const pick = (some: readonly string[]): string =>
    some[Math.floor(random.next() * some.length)] ?? '';
  const run = (): string =>
    Array.from({ length: Number(pick(['0', '1', '2', '3'])) }, () => pick(pieces)).join('');
  return Array.from({ length: count }, () => {
    const [epoch, start, end] = [pick(['', '', '1:']), `1${run()}`, run()];
    const version = (): string =>
      pick([epoch, epoch, epoch, epoch, '0:', '2:']) +
      start +
      pick([end, run()]) +
      pick(['', '-1', `-1${run()}`]);
    return [version(), version()];
  });
}

function differences(
  pairs: readonly (readonly [string, string])[],
  output: string,
  compare: (a: string, b: string) => number,
): string[] {
  const expected = output.trim().split(/\s+/).map(Number);
  expect(new Set(expected)).toEqual(new Set([-1, 0, 1]));
  return pairs.flatMap(([a, b], at) =>
    Math.sign(compare(a, b)) === expected[at] ? [] : `${a} ${b}`,
  );
}

test.runIf(isInstalled('dpkg'))(
  'Debian versions are ordered as by dpkg',
  () => {
    const pairs = versionPairs(400, PIECES);
    const script = `while read -r a b; do
    if dpkg --compare-versions "$a" lt "$b"; then echo -1
    elif dpkg --compare-versions "$a" gt "$b"; then echo 1; else echo 0; fi; done`;
    const input = pairs.map((pair) => `${pair.join(' ')}\n`).join('');
    const output = execFileSync('sh', ['-c', script], { input, encoding: 'utf8' });
    expect(differences(pairs, output, compareDebVersions)).toEqual([]);
  },
  60_000,
);

test.runIf(isInstalled('rpm'))('RPM versions are ordered as by rpm', () => {
  const pairs = versionPairs(5_000, [...PIECES, '^', '_']);
  const lua = `%{lua: for line in io.lines() do print(rpm.vercmp(line:match("([^ ]+) (.+)")) .. " ") end}`;
  const input = pairs.map((pair) => `${pair.join(' ')}\n`).join('');
  const output = execFileSync('rpm', ['--eval', lua], { input, encoding: 'utf8' });
  expect(differences(pairs, output, compareRpmVersions)).toEqual([]);
});

describe('apk versions', () => {
  test('are ordered by numbers, letter, suffixes, commit and revision', () => {
    const ascending =
      `7.04 7.1_alpha_pre 7.1_alpha 7.1_alpha0 7.1_beta9 7.1_beta10 7.1_pre 7.1_rc2 7.1
      7.1-r0 7.1-r9 7.1-r10 7.1~ab 7.1~b-r1 7.1_cvs 7.1_svn 7.1_git5 7.1_hg 7.1_p 7.1_p2 7.1c 7.1d
      7.1.0 7.1.003 7.1.01 7.1.1 7.9 7.10 10`.split(/\s+/);
    for (const [at, a] of ascending.entries())
      for (const [other, b] of ascending.entries())
        expect([a, b, Math.sign(compareApkVersions(a, b) ?? Number.NaN)]).toEqual([
          a,
          b,
          Math.sign(at - other),
        ]);
  });

  test.each(['1:7.1', '7.1-3', '7.1~rc1', '7.1cd', '7.1_final', '7.1+deb12', ''])(
    '%j is not compared',
    (version) => expect(compareApkVersions('7.1', version)).toBeUndefined(),
  );
});

test.each([
  ['dpkg', '1:9.2p1-2+deb12u3', '9.3', -1],
  ['dpkg', '1:9.2p1-2+deb12u3', '0:9.3', 1],
  ['dpkg', '3.0.15-1~deb12u1', '3.0.15', 0],
  ['dpkg', '3.0.15-1~deb12u1', '3.0.15-1', -1],
  ['dpkg', '2.0-beta-4', '2.0', 1],
  ['dpkg', '2.0', '1:1.0', -1],
  ['rpm', '1:3.0.7-27.el9', '3.0.15', -1],
  ['rpm', '1:3.0.7-27.el9', '3.0.7', 0],
  ['rpm', '3.0.7-27.el9', '3.0.7-28', -1],
  ['apk', '3.0.15-r2', '3.0.15', 0],
  ['apk', '3.0.15_rc1-r2', '3.0.15', -1],
  ['apk', '3.0.15-r2', '3.0.15-r10', -1],
] as const)(
  'an omitted epoch or revision is ignored: %s %s against %s',
  (manager, installed, wanted, sign) => {
    expect(Math.sign(compareInstalled(manager, installed, wanted) ?? Number.NaN)).toBe(sign);
  },
);
