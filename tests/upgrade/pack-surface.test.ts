import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { REPLACEABLE_FUNCTIONS, RESERVED_COLLECTORS } from '@/agent/packs/replaceable-built-ins';
import { FUNCTIONS } from '@/common/expression/function-table';
import { CURRENT, FIXTURE_PACKS, RELEASE_1, RELEASES } from './support/paths';
import { cliJson, cliPath } from './support/processes';
import { expectNothingRemoved, fixtureTexts } from './support/snapshot';
import { writeFiles } from './support/write-files';

const directory = mkdtempSync(join(tmpdir(), 'opsbro-upgrade-'));
const variables = { OPSBRO_DATA: directory };
const check = (packs: string) => cliJson(CURRENT, ['packs', 'check', '--packs', packs], variables);

afterAll(() => rmSync(directory, { recursive: true, force: true }));

test.each(RELEASES)('the packs built for release $number still load', async ({ installation }) => {
  expect(await check(join(installation, 'dist/agent/packs'))).toMatchObject({
    faults: [],
    notLoaded: [],
  });
});

test('built-in definitions, which overrides and silences refer to by name', () => {
  const files = readdirSync(join(CURRENT, 'dist/agent/packs'), {
    recursive: true,
    encoding: 'utf8',
  });
  expectNothingRemoved('pack-files', files);
});

test('custom packs can keep every name that became built in after release 1', () => {
  const collectors = (installation: string) =>
    readdirSync(join(installation, 'dist/agent/packs'), {
      recursive: true,
      encoding: 'utf8',
    }).flatMap((file) => /collectors.(\w+)\.mjs$/.exec(file)?.[1] ?? []);
  const added = (now: string[], before: string[]) =>
    new Set(now.filter((name) => !before.includes(name)));
  const [functions = ''] = fixtureTexts('surface/functions.txt');
  expect(new Set(collectors(RELEASE_1.installation))).toEqual(RESERVED_COLLECTORS);
  expect(
    added(
      FUNCTIONS.map(({ name }) => name),
      functions.split('\n'),
    ),
  ).toEqual(REPLACEABLE_FUNCTIONS);
});

test('pack parameters and collected fields', () => {
  const types = execFileSync(
    process.execPath,
    [cliPath(CURRENT), 'packs', 'types', '--data', directory],
    { encoding: 'utf8' },
  );
  const parents: string[] = [];
  const members = types.matchAll(
    /^( *)(?:export interface|readonly) ['"]?([\w.-]+|\[\w+: string\])/gm,
  );
  const paths = [...members].map(([, indent = '', name = '']) => {
    parents.splice(indent.length / 2, parents.length, name);
    return parents.join('.');
  });
  expectNothingRemoved('pack-fields', paths);
});

/** For each key of a document, a copy in which that key has an invalid value. */
function invalidCopies(path: string, value: unknown): { path: string; document: unknown }[] {
  if (typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value))
    return invalidCopies(`${path}[]`, value[0]).map((copy) => ({
      ...copy,
      document: [copy.document],
    }));
  return Object.entries(value).flatMap(([key, item]) =>
    [{ path: `${path}.${key}`, document: [[{}]] }, ...invalidCopies(`${path}.${key}`, item)].map(
      (copy) => ({ ...copy, document: { ...value, [key]: copy.document } }),
    ),
  );
}

test('keys of pack files are accepted, and are not silently ignored', async () => {
  const packs = join(directory, 'custom');
  cpSync(FIXTURE_PACKS, packs, { recursive: true });
  let count = 0;
  const write = (folder: string, document: unknown) => {
    const file = join('shop', folder, `case-${count++}.yaml`);
    writeFiles(packs, { [file]: JSON.stringify(document) });
    return join(packs, file);
  };
  const definitions = fixtureTexts('definitions.yaml')
    .flatMap((text) => Object.entries<object[]>(parse(text)))
    .flatMap(([folder, documents]) => documents.map((document) => ({ folder, document })));
  for (const { folder, document } of definitions) write(folder, document);
  expect(await check(packs)).toMatchObject({ faults: [], warnings: [], notLoaded: [] });

  const invalid = definitions.flatMap(({ folder, document }) =>
    invalidCopies(folder, document).map((copy) => ({
      path: copy.path,
      file: write(folder, copy.document),
    })),
  );
  const { faults, warnings } = await check(packs);
  const errors = [...faults, ...warnings].join('\n');
  expectNothingRemoved(
    'pack-keys',
    invalid.filter(({ file }) => errors.includes(file)).map(({ path }) => path),
  );
});
