// Covers: agent/config, agent/packs, common/base, common/monitoring, common/packs, server/provisioning
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { TEST_SEED } from '../support/seed';
import { FORMS } from './support/file-forms';
import { filesOf, generateFiles } from './support/generate-files';
import { type Refusals, refusalsOf } from './support/own-validators';
import { CURRENT, RELEASE_3, RELEASE_4, RELEASES, type Release } from './support/paths';
import { writeFiles } from './support/write-files';

/** The only input that may be refused although a release accepted it. */
const NEVER_WORKED: readonly { line: RegExp; error: RegExp; reason: string }[] = [
  {
    line: /(?::|-) !web\b/,
    error: /parameters\.yaml.*Quote a value/,
    reason: 'YAML read the parameter value as a tag, so nodes used an empty one.',
  },
  {
    line: /collector\.memory\.phys_usd/,
    error: /has no field phys_usd/,
    reason: 'A misspelt field of a built-in collector never had a value.',
  },
];

const samples = await generateFiles(TEST_SEED, 40);
const directory = mkdtempSync(join(tmpdir(), 'opsbro-accepted-'));
const refusals: Record<string, Refusals> = {};

beforeAll(async () => {
  writeFiles(directory, Object.assign({ 'samples.json': samples }, ...samples.map(filesOf)));
  for (const installation of [CURRENT, ...RELEASES.map((each) => each.installation)])
    refusals[installation] = await refusalsOf(installation, directory);
});
afterAll(() => rmSync(directory, { recursive: true }));

/** What a release accepts and a later installation refuses, without a listed reason. */
function regressions({ number, installation }: Release, later: string) {
  const [before, after] = [refusals[installation], refusals[later]];
  return samples
    .filter(({ id, form }) => form.since <= number && !(id in before.load))
    .flatMap(({ id, form: { kind }, varied }) => {
      const refusal = after.load[id] ?? (id in before.push ? undefined : after.push[id]);
      return refusal === undefined ? [] : [{ kind, varied, refusal }];
    })
    .filter(
      ({ varied, refusal }) =>
        !NEVER_WORKED.some(
          ({ line, error }) => error.test(refusal) && varied.some((each) => line.test(each)),
        ),
    );
}

describe.each(RELEASES)(`release $number, seed ${TEST_SEED}`, (release) => {
  test('accepts a good share of each kind of file, but not every file', () => {
    const { load } = refusals[release.installation];
    const known = samples.filter(({ form }) => form.since <= release.number);
    const shareOf = (some: typeof samples): number =>
      some.filter(({ id }) => !(id in load)).length / some.length;
    for (const { kind } of FORMS.filter(({ since }) => since <= release.number))
      expect
        .soft(shareOf(known.filter(({ form }) => form.kind === kind)), kind)
        .toBeGreaterThan(0.25);
    expect(shareOf(known)).toBeGreaterThan(0.5);
    expect(shareOf(known)).toBeLessThan(1);
  });

  test('accepts nothing that is now refused, unless it never worked', () => {
    expect(regressions(release, CURRENT)).toEqual([]);
  });
});

test('the comparison finds the working files that 0.3.0 refused', () => {
  expect(regressions(RELEASE_3, RELEASE_4.installation).map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['watch', 'overrides', 'parameters', 'monitor']),
  );
});
