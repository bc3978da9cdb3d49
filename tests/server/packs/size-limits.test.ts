import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { unknownOriginalKeys } from '@/agent/packs/original-keys';
import { parseYamlValue } from '@/common/base/parse-yaml';
import { readPackFolder } from '@/common/node/pack-folder';

test.each([
  ['keys', 'key: 1\n'.repeat(75_000), 'limit of 200000 YAML tokens'],
  ['a flow list', `[${'1,'.repeat(450_000)}]`, 'limit of 200000'],
  ['a list', '- a\n'.repeat(240_000), 'limit of 200000'],
  ['nested lists', '- '.repeat(400_000), 'Lists are nested'],
  ['closing brackets', ']'.repeat(500_000), 'Brackets are nested'],
])('YAML with excessive %s is refused by its limit', (_, text, error) => {
  expect(() => parseYamlValue('a.yaml', text)).toThrow(error);
});

test('unknown keys beyond the first 20 are counted', () => {
  const document = Object.fromEntries(Array.from({ length: 1_000 }, (_, at) => [`k${at}`, 1]));
  expect(unknownOriginalKeys({ root: 'check', document, at: () => 'a' }).slice(20)).toEqual([
    'a: 980 more unknown keys are ignored.',
  ]);
});

test.each([
  [1, 'x', 17_000_000, 'shop/0.yaml has 17000000 bytes; a deployed file can have 256 KiB'],
  [1, 'é', 200_000, 'shop/0.yaml has 400000 bytes'],
  [40, 'x', 250_000, 'a revision can have 4 MiB'],
  [1_501, 'x', 1, 'a revision can have 1500'],
])('a push of %i files of %s times %i names the limit', (count, letter, length, error) => {
  const folder = mkdtempSync(join(tmpdir(), 'opsbro-push-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'shop'));
  for (let at = 0; at < count; at++)
    writeFileSync(join(folder, `shop/${at}.yaml`), letter.repeat(length));
  expect(() => readPackFolder(folder)).toThrow(error);
});
