import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readCompliance } from '@/common/compliance/read-compliance';
import { copyPacks } from './copy-packs';
import { runHere } from './run-here';

const root = mkdtempSync(join(tmpdir(), 'opsbro-specification-'));
const packs = copyPacks(root, ['system/collectors/system.mjs']);
afterAll(() => rmSync(root, { recursive: true }));

function write(path: string, text: string) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** Audits a pack with one file, on a host that is assigned to the group `db`. */
async function audit(text: string, file = 'compliance/rule.yml') {
  const folder = mkdtempSync(join(root, 'case-'));
  write(join(folder, 'data/agent.yaml'), 'groups: [db]\n');
  write(join(folder, 'shop/pack.yaml'), 'name: shop\nversion: 1.0.0\nsummary: Shop.\n');
  write(join(folder, 'shop', file), text);
  const words = ['compliance', 'check', join(folder, 'shop'), '--data', join(folder, 'data')];
  const { code, stdout, stderr } = await runHere(words, packs);
  return { code, output: stdout + stderr };
}

const rules = (rule: string, head = 'display_name: Example') => `compliance:
  ${head}
  if: "is_in_defined_group('db')"
  mode: enforce
  rule:
    ${rule}
`;

const installer = (key: string) => `${key}:
  display_name:
  note: Installs the database.
  if: "is_in_defined_group('db')"
  variables:
    is_redhat: "{{collector.system.os.linux.distribution}} == 'no-such-distribution'"
  environments:
    - name: first
      if: "{{variables.is_redhat}} and {{collector.system.os.linux.major_version}} == 8"
      packages: [wrong-environment]
    - name: second
      packages:
        - no-such-database
`;

test.each([
  ['644', '644'],
  ['0644', '644'],
  ['0o620', '620'],
  ['0642', '642'],
])('a file rule with `if` and the mode %s detects drift', async (written, mode) => {
  const file = join(root, 'accounts');
  writeFileSync(file, '');
  chmodSync(file, 0o777);
  const text = rules(`file-rights: { file: ${file}, permissions: ${written} }`);
  const { code, output } = await audit(text);
  expect(code).toBe(1);
  expect(output).toMatch(new RegExp(`Example[\\s\\S]*expected 0?${mode}, found 0?777`));
});

test.each([
  ['installor', installer('installor'), /failing[\s\S]*package no-such-database/],
  ['environments', installer('compliance'), /failing[\s\S]*package no-such-database/],
  ['packages', rules('packages: { name: bash, status: not-installed }'), /failing[\s\S]*bash/],
  ['services', rules('services: { name: nothing, status: started }'), /failing[\s\S]*nothing/],
  ['motd', rules('motd: { text: "Hello {{collector.system.hostname}}" }'), /failing[\s\S]*motd/],
  ['an empty placeholder', rules('motd: { text: "Hello {{}}" }'), /:6:\d+: \{\{\}\} is an empty/],
  ['a wrong status', rules('services: { name: a, status: up }'), /:6:\d+: status: .*started/],
])('%s is evaluated or explained', async (_title, text, expected) => {
  const { code, output } = await audit(text);
  expect(output).toMatch(expected);
  expect(code).toBe(1);
});

test('a misspelt key is a warning', async () => {
  const { code, output } = await audit(rules('packages: { name: bash }', 'displayçname: Example'));
  expect(output).toMatch(/Warning: .*:2:3: unknown key displayçname .* did you mean display_name/);
  expect(code).toBe(0);
});

test('an installer loads from its own folder', async () => {
  const { output } = await audit(installer('installor'), 'installors/db.yml');
  expect(output).toContain('package no-such-database');
});

test('a comparison with redhat matches what the collector reports', () => {
  const variables = { red: "{{collector.system.os.linux.distribution}} == 'redhat'" };
  const document = { variables, environments: [{ packages: ['mysql'] }] };
  expect(readCompliance({ document, root: 'installor', name: 'db' })).toMatchObject({
    mode: 'enforce',
    rules: [{ variables: { red: "{{collector.system.os.linux.distribution}} == 'rhel'" } }],
  });
});
