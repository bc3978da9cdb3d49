import { readdirSync, readFileSync } from 'node:fs';
import { Ajv, type ValidateFunction } from 'ajv';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  type JsonSchema,
  PACK_SCHEMA_NAMES,
  type PackSchemaName,
  schemaNameOf,
} from '@/common/packs/pack-schema';
import { STARTER_KINDS, starterFiles, starterManifest } from '@/common/packs/pack-starters';
import { packSchema } from '@/scripts/schemas/pack-schemas';

const ajv = new Ajv({ strict: false, validateFormats: false });
const validators = new Map<PackSchemaName | undefined, ValidateFunction>(
  PACK_SCHEMA_NAMES.map((name) => [name, ajv.compile(packSchema(name))]),
);

function errorsOf({ path, text }: { path: string; text: string }): string[] {
  const validate = validators.get(schemaNameOf(path));
  if (validate === undefined || validate(parse(text, { merge: true }))) return [];
  return [`${path}: ${ajv.errorsText(validate.errors)}`];
}

test('the schemas accept every built-in file, example and starter', () => {
  const files = ['packs', 'examples/packs'].flatMap((root) =>
    readdirSync(root, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.yaml') && schemaNameOf(path) !== undefined)
      .map((path) => ({ path, text: readFileSync(`${root}/${path}`, 'utf8') })),
  );
  const starters = STARTER_KINDS.flatMap((kind) => starterFiles(kind, 'shop', 'one'));
  expect(files.length).toBeGreaterThan(200);
  expect([...files, ...starters, starterManifest('shop')].flatMap(errorsOf)).toEqual([]);
});

test.each([
  ['a/checks/a.yaml', 'enabled: false'],
  ['a/checks/a.yaml', 'summary: A\nfor_each: [a, b]\npassive: true'],
  ['a/roles/a.yaml', 'summary: A\nport: 80\nneeds: db.main'],
  ['a/compliance/a.yaml', 'summary: A\nrules: [{ service: { running: "{{parameters.on}}" } }]'],
  ['a/parameters.yaml', 'port: 80'],
])('%s may be %j', (path, text) => {
  expect(errorsOf({ path, text })).toEqual([]);
});

test.each([
  ['a/checks/a.yaml', 'critical_if: "1"'],
  ['a/checks/a.yaml', 'summary: A\ncritcal_if: "1"'],
  ['a/compliance/a.yaml', 'summary: A\nrules: [{ file-rigths: {} }]'],
  ['a/compliance/a.yaml', 'summary: A\nrules: [{ file-rights: { flie: /a } }]'],
  ['a/generators/a.yaml', 'summary: A\npath: /a\ntemplate: a.tpl\nmode: always'],
])('%s may not be %j', (path, text) => {
  expect(errorsOf({ path, text })).toHaveLength(1);
});

/** Rule types describe their own parameters, so their nested keys are left out. */
function keysWithoutHelp(schema: JsonSchema, prefix: string): string[] {
  const parts = [schema.items, schema.additionalProperties, ...(schema.anyOf ?? [])];
  return [
    ...Object.entries(schema.properties ?? {}).flatMap(([key, inner]) => [
      ...(inner.description ? [] : [prefix + key]),
      ...(prefix === 'rules.' ? [] : keysWithoutHelp(inner, `${prefix}${key}.`)),
    ]),
    ...parts.flatMap((part) => (typeof part === 'object' ? keysWithoutHelp(part, prefix) : [])),
  ];
}

test.each(PACK_SCHEMA_NAMES)('every key of the schema %s has help', (name) => {
  expect(keysWithoutHelp(packSchema(name), '')).toEqual([]);
});
