import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { RULE_TYPE_NAMES } from '@/agent/compliance/definitions/rule-types';
import { createDeploymentValidator } from '@/agent/runtime/validate-deployment';
import type { DeletedRules } from '@/common/packs/deleted-rules';
import { NO_HOST_DEFINITIONS } from '@/common/packs/pack-validation';
import { DESCRIBED_TYPES } from '@/server/packs/forms/rule-leftovers';
import { deletedRules } from '@/server/packs/forms/rule-removal';
import { runServerCommand, startConsoleRig, writeTexts } from '../../support/console-rig';

const SITE = 'shop/compliance/site.yaml';
const KEY =
  'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl ada@laptop';
const LINE = { 'file-line': { file: '/etc/pg_hba.conf', line: 'host all all 10.0.0.0/8 md5' } };

const file = (rules: object[], head: object = {}): string =>
  stringify({ summary: 'Site', mode: 'enforce', ...head, rules });

function deleted(
  before: Record<string, string>,
  changes: Record<string, string | null> = { [SITE]: null },
  lower: Record<string, string> = {},
): DeletedRules[] {
  const list = Object.entries(changes).map(([path, text]) => ({ path, text }));
  return deletedRules(new Map(Object.entries(lower)), new Map(Object.entries(before)), list);
}

const textsOf = (found: DeletedRules[]): string[] =>
  found.flatMap(({ leftovers }) => leftovers.map(({ text }) => text));
const removalOf = ([first]: DeletedRules[]) => parse(first?.removal?.text ?? '');

test('every rule type says what it leaves', () => {
  expect(DESCRIBED_TYPES.toSorted()).toEqual([...RULE_TYPE_NAMES, 'generator'].sort());
});

test('a deleted command is listed, even if another rule runs the same program', () => {
  const sql = (stdin: string) => ({ command: { run: ['psql', '-X'], stdin, probe: 'true' } });
  const before = { [SITE]: file([sql('CREATE ROLE a'), sql('CREATE ROLE b')]) };
  expect(textsOf(deleted(before, { [SITE]: file([sql('CREATE ROLE b')]) }))).toEqual([
    'whatever the command “psql -X” did',
  ]);
});

test('a deleted directory rule offers no removal, and a deleted removal leaves nothing', () => {
  const found = deleted({ [SITE]: file([{ directory: { directory: '/opt/a', keep_newest: 3 } }]) });
  expect([textsOf(found), found[0]?.removal]).toEqual([['the directory /opt/a'], undefined]);
  const removal = { directory: { directory: '/opt/a', present: false, recursive: true } };
  expect(deleted({ [SITE]: file([removal]) })).toEqual([]);
});

test('the removal of a line stays in its section, and that of a copy keeps its source', () => {
  const line = (section) => ({ name: section, 'file-line': { file: '/a', line: 'x=1', section } });
  const copy = { 'file-content': { file: '/b', source: '/c' } };
  const found = deleted(
    { [SITE]: file([line('db'), line('web'), copy]) },
    { [SITE]: file([line('web')]) },
  );
  expect(removalOf(found).rules).toEqual([
    { 'file-content': { file: '/b', present: false } },
    { 'file-line': { file: '/a', line: 'x=1', section: 'db', present: false } },
  ]);
});

test('agents accept the removal of every type that has one, and adding it ends the warning', async () => {
  const rules = [
    LINE,
    { 'file-line': { file: '/etc/a', line: 'port={{ parameters.port }}', match: '^port=' } },
    { 'file-line': { file: '/etc/a', line: 'debug=no', match: '^debug=' } },
    { 'file-block': { file: '/etc/b', block: 'x', start: '# a', end: '# b' } },
    { 'file-content': { file: '/etc/{{ item.name }}', content: 'x' }, for_each: ['c', 'd'] },
    { 'get-url': { url: 'https://example.org/e', file: '/opt/e' } },
    { 'authorized-keys': { user: 'ada', keys: [KEY] } },
    { 'cron-job': { name: 'backup', schedule: '@daily', command: 'true' } },
    { 'firewall-rule': { rule: 'tcp dport 80 accept' } },
    { 'hosts-entry': { address: '192.0.2.1', names: ['db'] } },
    { mount: { mount_point: '/srv/a', device: 'tmpfs', type: 'tmpfs' } },
    { 'nfs-export': { directory: '/srv/b', clients: ['10.0.0.0/8(ro)'] } },
    { 'nfs-mount': { mount_point: '/srv/c', server: 'nas', directory: '/c' } },
    { type: 'package-install', parameters: { packages: ['nginx'] } },
    { registry: { key: 'HKLM\\Software\\Shop', value_name: 'Port', dword: 80 } },
    { route: { to: '10.1.0.0/16', via: '10.0.0.1' } },
    { service: { service: 'nginx', running: true, enabled: true } },
    { sudoers: { name: 'deploy', entry: 'deploy ALL=(root) /bin/true' } },
    { symlink: { link: '/opt/current', target: '/opt/1' } },
    { 'systemd-timer': { name: 'report', on_calendar: 'daily', command: '/bin/true' } },
    { user: { name: 'ada' } },
  ];
  const before = { [SITE]: file(rules, { if: "is_in_group('db')" }) };
  const found = deleted(before);
  const { path = '', text = '' } = found[0]?.removal ?? {};
  expect(found[0]?.leftovers.filter(({ hasRemoval }) => hasRemoval)).toHaveLength(rules.length);
  expect(parse(text)).toMatchObject({ if: "is_in_group('db')", mode: 'enforce' });
  const validate = await createDeploymentValidator('packs');
  const pack = [
    { path: 'shop/pack.yaml', text: 'name: shop\nversion: 1.0.0\nsummary: Shop.\n' },
    { path: 'shop/parameters.yaml', text: 'port: { type: int, default: 80, help: Port. }\n' },
  ];
  expect(
    await validate({
      global: [...pack, { path, text }],
      hosts: NO_HOST_DEFINITIONS,
      codeFiles: [],
    }),
  ).toMatchObject({ faults: [] });
  expect(deleted(before, { [SITE]: null, [path]: text })).toEqual([]);
});

test('the removal of a line reloads the service, as the rule did', () => {
  const found = deleted({ [SITE]: file([{ ...LINE, post_commands: ['pg_ctl reload'] }]) });
  expect(textsOf(found)).toEqual(['the line “host all all 10.0.0.0/8 md5” in /etc/pg_hba.conf']);
  expect(removalOf(found).rules).toEqual([
    {
      'file-line': { ...LINE['file-line'], present: false },
      post_commands: [['pg_ctl', 'reload']],
    },
  ]);
});

test.each([
  ['a whole file', {}, { 'file-content': { file: '/etc/x', present: false } }],
  ['a line', { match: '^a' }, { 'file-line': { file: '/etc/x', match: '^a', present: false } }],
  [
    'a section',
    { partial_start: '# a', partial_end: '# b' },
    { 'file-block': { file: '/etc/x', start: '# a', end: '# b', block: '' } },
  ],
])('of a generator that writes %s, only that is removed', (_, keys, rule) => {
  const path = 'shop/generators/x.yaml';
  const before = { [path]: stringify({ if: 'True', path: '/etc/x', template: 'x', ...keys }) };
  expect(removalOf(deleted(before, { [path]: null })).rules).toEqual([rule]);
});

test('a type without a removal is listed as manual work', () => {
  const found = deleted({ [SITE]: file([{ sysctl: { key: 'vm.swappiness', value: 1 } }]) });
  expect(found).toEqual([
    { path: SITE, leftovers: [{ text: 'the kernel parameter vm.swappiness', hasRemoval: false }] },
  ]);
});

test.each<[string, Parameters<typeof deleted>]>([
  ['an audit', [{ [SITE]: file([LINE], { mode: 'audit' }) }]],
  ['a removal', [{ [SITE]: file([{ user: { name: 'bob', present: false } }]) }]],
  [
    'a moved rule',
    [{ [SITE]: file([LINE]) }, { [SITE]: null, 'db/compliance/a.yaml': file([LINE]) }],
  ],
  ['a renamed rule', [{ [SITE]: file([LINE]) }, { [SITE]: file([{ name: 'Access', ...LINE }]) }]],
  ['an override of the same rule', [{ [SITE]: file([LINE]) }, undefined, { [SITE]: file([LINE]) }]],
  ['a file that has become invalid', [{ [SITE]: file([LINE]) }, { [SITE]: 'rules: [' }]],
  [
    'a line of a file that is now generated',
    [
      { [SITE]: file([LINE]) },
      { [SITE]: null, 'shop/generators/a.yaml': 'path: /etc/pg_hba.conf\ntemplate: a\n' },
    ],
  ],
])('nothing stays of %s', (_, given) => {
  expect(deleted(...given)).toEqual([]);
});

test.each<[string, object, object]>([
  [
    'the sshd setting AllowUsers',
    { sshd: { settings: { Port: 22, AllowUsers: 'a' } } },
    { sshd: { settings: { Port: 23 } } },
  ],
  ['the package jq', { package: { packages: ['git', 'jq'] } }, { package: { packages: ['git'] } }],
  [
    'the file /etc/a',
    { 'file-content': { file: '/etc/a', content: '' } },
    { 'file-content': { file: '/etc/b', content: '' } },
  ],
  [
    'the line “a” in /etc/a',
    { 'file-line': { file: '/etc/a', line: 'a' } },
    { 'file-line': { file: '/etc/a', line: 'b' } },
  ],
  ['the account ada', { user: { name: 'ada' } }, { user: { name: 'bob' } }],
])('an edit of a rule leaves %s', (text, before, after) => {
  expect(textsOf(deleted({ [SITE]: file([before]) }, { [SITE]: file([after]) }))).toEqual([text]);
});

test('a rollback warns of the setting that it leaves on the hosts', async () => {
  await using rig = await startConsoleRig();
  const folder = join(rig.data, 'packs-folder');
  const packs = (...words: string[]) => runServerCommand(rig.data, ['packs', ...words]);
  for (const settings of [{ Port: 22 }, { Port: 22, AllowUsers: 'adda' }]) {
    writeTexts(folder, {
      'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop.\n',
      [SITE]: file([{ sshd: { settings } }]),
    });
    expect((await packs('push', folder, '--reason', 'Change')).stdout).not.toContain('Warning');
  }
  expect((await packs('rollback', '1', '--reason', 'Undo')).stdout).toContain(
    `Warning: ${SITE}: the rollback leaves this on the hosts: the sshd setting AllowUsers.`,
  );
});

test('of two unnamed rules, the deleted one is found although the names shift', () => {
  const [first, second] = ['a', 'b'].map((name) => ({ user: { name } }));
  const found = deleted({ [SITE]: file([first, second]) }, { [SITE]: file([second]) });
  expect(textsOf(found)).toEqual(['the account a']);
});

test('disabling a file counts as deleting it', () => {
  const found = deleted({ [SITE]: file([LINE]) }, { [SITE]: file([LINE], { enabled: false }) });
  expect(textsOf(found)).toHaveLength(1);
});

test('no removal is offered for what other hosts still need', () => {
  const nginx = [{ package: { packages: ['nginx', 'jq'] } }];
  const found = deleted({
    [SITE]: file(nginx),
    'web/compliance/a.yaml': file([{ package: { packages: ['nginx'] } }], {
      if: "is_in_group('web')",
    }),
  });
  expect(textsOf(found)).toEqual([
    'the package nginx, where no other rule manages it',
    'the package jq',
  ]);
  expect(removalOf(found).rules).toEqual([{ package: { packages: ['jq'], installed: false } }]);
});

test('the removal applies only where the rule was enforced', () => {
  const environments = [
    { if: "is_in_group('debian')", parameters: { packages: ['apache2'] } },
    { parameters: { packages: ['httpd'] } },
  ];
  const found = deleted({
    [SITE]: file([{ name: 'Web', package: {}, environments }], { mode: 'audit' }),
    'shop/rule-modes.yaml': stringify([
      { file: 'site', rule: 'Web', group: 'web', mode: 'enforce' },
      { file: 'site', rule: 'Web', group: 'old', mode: 'audit' },
    ]),
  });
  const enforced = '(is_in_group("web")) and (not is_in_group("old"))';
  expect(removalOf(found).rules.map((rule: { if: string }) => rule.if)).toEqual([
    `(not (is_in_group('debian'))) and ${enforced}`,
    `(is_in_group('debian')) and ${enforced}`,
  ]);
});

test('a preview and a push print what stays, and the rule file that removes it', async () => {
  await using rig = await startConsoleRig();
  const folder = join(rig.data, 'packs-folder');
  const packs = (...words: string[]) => runServerCommand(rig.data, ['packs', ...words, folder]);
  writeTexts(folder, {
    'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop.\n',
    [SITE]: file([LINE]),
  });
  expect((await packs('push', '--reason', 'Add')).stdout).not.toContain('stays on the hosts');
  rmSync(join(folder, SITE));
  for (const words of [['preview'], ['push', '--reason', 'Delete']]) {
    const { code, stdout } = await packs(...words);
    expect(code).toBe(0);
    expect(stdout).toContain(`this stays on the hosts where ${SITE} was applied`);
    expect(stdout).toMatch(/add shop\/compliance\/remove-site.yaml:\n.*present: false/s);
  }
});
