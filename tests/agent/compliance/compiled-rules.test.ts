import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { compileRules, validateRules } from '@/agent/compliance/definitions/compiled-rules';
import { RULE_TYPES } from '@/agent/compliance/definitions/rule-types';
import { language } from '../monitoring/checks/check-file';
import { ruleFile } from './compliance-rig';

const OWN = `
summary: Nobody else writes the list of users.
if: "{{collector.system.os}} == 'linux'"
mode: enforce
interval: 10m
rules:
  - file-rights: {file: /etc/passwd, owner: root, permissions: 0644}
    post_commands: ["logger -t rules 'was mended'"]
  - file-rights: {file: /etc/group, owner: root}
`;

test('a native rule compiles to its type and parameters', () => {
  const rules = compileRules(ruleFile('passwd', OWN), language);
  expect(rules).toMatchObject({
    id: 'test.passwd',
    definition: { mode: 'enforce', intervalMs: 600_000 },
  });
  expect(rules.rules.map(({ definition }) => definition.name)).toEqual([
    'file-rights',
    'file-rights 2',
  ]);
  expect(rules.rules[0]?.environments[0]?.postCommands).toEqual([
    ['logger', '-t', 'rules', 'was mended'],
  ]);
  expect([...rules.collectors]).toEqual(['system']);
});

test("a rule's version depends on its content, not its position", () => {
  const versionOf = (text: string) =>
    compileRules(ruleFile('passwd', text), language).rules.at(-1)?.version;
  expect(versionOf(OWN.replace('rules:', 'rules:\n  - group: {name: a}'))).toBe(versionOf(OWN));
  expect(versionOf(OWN.replace('/etc/group', '/etc/hosts'))).not.toBe(versionOf(OWN));
});

test('an original-format rule is converted, uses a shell if needed and is off without a condition', () => {
  const text = `
name: Local relay
mode: enforcing
interval: 1s
note: said to people
rule:
  type: package-install
  environments: [{name: debian, parameters: {packages: [dnsmasq]}}]
  post_commands: ["mkdir /etc/x || true", "systemctl reload dnsmasq"]
`;
  const { definition, rules } = compileRules(ruleFile('dns', text, 'compliance'), language);
  expect(definition).toMatchObject({ summary: 'Local relay', condition: 'False', mode: 'enforce' });
  expect(rules[0]).toMatchObject({
    type: { name: 'package' },
    environments: [
      {
        postCommands: [
          ['/bin/sh', '-c', 'mkdir /etc/x || true'],
          ['systemctl', 'reload', 'dnsmasq'],
        ],
      },
    ],
  });
});

test.each([
  [
    OWN.replaceAll('file-rights', 'file-right'),
    /unknown rule type file-right; did you mean file-rights/,
  ],
  [OWN.replace('/etc/passwd', 'passwd'), /file-rights\.file: expected an absolute path/],
  [OWN.replace('0644', '888'), /file-rights\.permissions: expected .*, found 888/],
  [OWN.replace('owner: root,', 'owners: root,'), /owners is not a known key; did you mean owner/],
  [OWN.replace('mode: enforce', 'mode: fix'), /mode: /],
  [OWN.replace("logger -t rules 'was mended'", 'a | b'), /an unquoted \| requires a shell/],
  [OWN.replace('== ', '== == '), /yaml:if: if: column/],
  ['summary: x', /expected either rule or rules/],
  ['summary: x\nrule: {name: y}', /a rule needs a type/],
])('an invalid file is rejected with its position: %#', (text, fault) => {
  expect(validateRules(language)(ruleFile('x', text))).toMatch(fault);
});

test.each(['0644', '0640', '0600', '0755', '0750', '0700', '0777', '0775', '0664', '0400', '0555'])(
  'permissions that YAML 1.1 turned into another number are refused: %s',
  (digits) => {
    const parameters = (permissions: unknown) => {
      const type = RULE_TYPES.find(({ name }) => name === 'file-rights');
      return type?.parameters.safeParse({ file: '/x', permissions }).data;
    };
    const mode = Number.parseInt(digits, 8);
    expect(parameters(mode)).toBeUndefined();
    expect(parameters(digits)).toMatchObject({ permissions: mode });
    expect(parameters(Number(digits))).toMatchObject({ permissions: mode });
  },
);

test('every rule type file is registered under its name', () => {
  const files = readdirSync('agent/compliance/rule-types').map((name) => name.replace('.ts', ''));
  expect(RULE_TYPES.map(({ name }) => name).sort()).toEqual(files.sort());
  const tests = readdirSync('tests/agent/compliance/rule-types');
  expect(tests.sort()).toEqual(
    files.flatMap((name) => [`${name}.cases.yaml`, `${name}.test.ts`]).sort(),
  );
});
