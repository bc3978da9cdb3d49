import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { RuleDocument } from '@/server/packs/forms/rule-document';
import { shippedPacks } from '@/server/packs/shipped-packs';
import { admin, startTestServer, type TestServer } from '../../support/test-server';

const enforcer = { ...admin, grants: ['enforce'] };
let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());

const api = () => server.as(enforcer).packs;
const draft = (edit) => api().draftRule({ edit });
const create = (type: string, parameters: object, more = {}) =>
  draft({ does: 'create', values: { type, title: 'A rule', parameters, ...more } });
const textOf = ({ changes }) => changes.at(-1).text;

async function deploy({ scope, base, changes, follows }, by = enforcer) {
  return server.as(by).packs.push({ scope, base, changes, follows, reason: 'Test' });
}

async function deployFile(path: string, text: string) {
  const { revision: base } = await api().files({ scope: 'global' });
  const pack = path.split('/')[0];
  const manifest = {
    path: `${pack}/pack.yaml`,
    text: `name: ${pack}\nversion: 1.0.0\nsummary: A\n`,
  };
  await deploy({ scope: 'global', base, changes: [manifest, { path, text }], follows: [] });
}

test('the form writes the YAML that a person would', async () => {
  const drafted = await create(
    'file-line',
    { file: ' /etc/shop.conf ', line: '  debug=false', match: '^\\s*debug=', present: '' },
    { title: 'Débug mode: off', group: 'web', commands: 'systemctl reload shop\n' },
  );
  expect(drafted).toMatchObject({ rules: 'custom-rules.debug-mode-off', errors: [] });
  expect(textOf(drafted)).toBe(`summary: "Débug mode: off"
mode: audit
rules:
  - name: "Débug mode: off"
    if: is_in_group('web')
    file-line:
      file: /etc/shop.conf
      line: "  debug=false"
      match: ^\\s*debug=
    post_commands:
      - systemctl reload shop
`);
});

test.each([
  ['file-rights', { file: '/a', permissions: '0644' }, { file: '/a', permissions: '0644' }],
  [
    'package',
    { packages: 'a\r\n\n b ', version: '1.10' },
    { packages: ['a', 'b'], version: '1.10' },
  ],
  ['user', { name: 'no', uid: '1200', locked: 'false' }, { name: 'no', uid: 1200, locked: false }],
  [
    'sshd',
    { settings: 'X11Forwarding no\nBanner: "none"' },
    { settings: { X11Forwarding: 'no', Banner: 'none' } },
  ],
  ['file-content', { file: '/a', content: ' a: #b\r\n\n' }, { file: '/a', content: ' a: #b\n\n' }],
  [
    'command',
    {
      run: 'psql -X',
      probe: 'psql -c "SELECT 1"',
      probe_exit_code: '2',
      probe_output: '1',
      once_per_zone: '1.10',
      environment: 'PGPORT: 5432\nA: b c',
      stdin: 'a;\r\n b;',
      timeout: '5m',
    },
    {
      run: 'psql -X',
      probe: 'psql -c "SELECT 1"',
      probe_exit_code: 2,
      probe_output: '1',
      once_per_zone: '1.10',
      environment: { PGPORT: '5432', A: 'b c' },
      stdin: 'a;\n b;',
      timeout: '5m',
    },
  ],
  ['motd', { text: 'x\nmode: enforce\n---' }, { text: 'x\nmode: enforce\n---' }],
])('typed text stays text: %s', async (type, typed, stored) => {
  const drafted = await create(type, typed);
  expect([drafted.errors, drafted.fieldErrors]).toEqual([[], {}]);
  expect(parse(textOf(drafted))).toEqual({
    summary: 'A rule',
    mode: 'audit',
    rules: [{ name: 'A rule', [type]: stored }],
  });
});

test.each([
  ['file-line', { file: 'shop.conf', line: 'a' }, 'file', 'absolute path'],
  ['file-rights', { file: '/a', permissions: 'rw' }, 'permissions', 'such as 644'],
  ['package', { packages: 'a\nb c' }, 'packages', 'b c'],
  ['command', { run: 'a' }, 'run', 'creates, probe or once_per_zone'],
  ['command', { run: 'a', creates: '/a', probe_output: '1' }, 'probe_output', 'probe too'],
])('an error is shown at its field: %s', async (type, typed, field, text) => {
  const { fieldErrors, errors } = await create(type, typed);
  expect([fieldErrors, errors]).toEqual([{ [field]: expect.stringContaining(text) }, []]);
});

test.each([
  ['sshd', { settings: 'X11Forwarding' }, {}, 'settings: expected NAME: VALUE on line 1'],
  ['sshd', { settings: 'A b\nA c' }, {}, 'A is listed twice'],
  ['motd', { txt: 'a' }, {}, 'txt is not a parameter'],
  ['motd', { text: 'a' }, { commands: 'a | b' }, 'commands: an unquoted | requires a shell'],
  ['pakage', {}, {}, 'did you mean package'],
  ['motd', { text: 'a' }, { group: "a') or ('b" }, 'one group'],
])('bad input is refused: %s', async (type, typed, more, message) => {
  await expect(create(type, typed, more)).rejects.toThrow(message);
});

const SITE = `# Owned by the shop team.
summary: Site
mode: audit
rules:
  # Ticket 12
  - name: tools
    package:
      packages:
        - curl # for the health check
        - vim
      at_least: 1.10
  - name: secret
    after: []
    file-rights: {file: /etc/key, permissions: "0600"} # private
`;

test('an edit keeps comments and everything that it does not change', async () => {
  await deployFile('shop/compliance/site.yaml', SITE);
  const reference = { rules: 'shop.site', rule: 'tools' };
  const { values, base } = await api().ruleSource(reference);
  expect(values.parameters).toMatchObject({ packages: 'curl\nvim', at_least: '1.10' });
  expect((await draft({ does: 'update', ...reference, values })).changes).toEqual([]);
  const parameters = { ...values.parameters, packages: 'curl\ngit' };
  const edit = { does: 'update', ...reference, base, values: { ...values, parameters } };
  const drafted = await draft(edit);
  expect(textOf(drafted)).toBe(SITE.replace('vim', 'git'));
  await deploy(drafted);
  await expect(draft(edit)).rejects.toThrow('after you opened this form');
});

test('every built-in rule is unchanged by a form that only renames it', async () => {
  const types = await api().ruleTypes();
  const files = [...shippedPacks()].filter(([path]) => path.includes('/compliance/'));
  let count = 0;
  for (const [path, text] of files) {
    for (const [at, { name }] of (parse(text).rules ?? []).entries()) {
      const document = new RuleDocument(path, text, name);
      const form = types.find((type) => type.name === document.type);
      const { values } = document.describe(form);
      if (values === null) continue;
      const expected = parse(text);
      expected.rules[at].title = 'New';
      expect(parse(document.update(form, { ...values, title: 'New' }))).toEqual(expected);
      count++;
    }
  }
  expect(count).toBeGreaterThan(50);
});

test('a built-in rule is enforced for a group without copying its file', async () => {
  const reference = { rules: 'baseline.sshd', rule: 'No empty passwords' };
  const set = (group: string, mode: string | null) =>
    draft({ does: 'set-mode', ...reference, group, mode });
  const drafted = await set('web', 'enforce');
  expect(drafted).toMatchObject({
    needsRollout: true,
    errors: [],
    changes: [
      {
        path: 'baseline/rule-modes.yaml',
        text: '- { file: sshd, rule: No empty passwords, group: web, mode: enforce }\n',
      },
    ],
  });
  const withoutGrant = { ...admin, grants: [] };
  await expect(deploy(drafted, withoutGrant)).rejects.toThrow('"enforce" permission');
  await deploy(drafted);
  // The pack's parameters now decide what is enforced.
  const parameters = await api().edit({
    scope: 'global',
    edit: { does: 'set', pack: 'baseline', values: ['look=false'] },
  });
  await expect(deploy(parameters, withoutGrant)).rejects.toThrow('"enforce" permission');
  expect(await api().ruleSource(reference)).toMatchObject({
    fileMode: 'audit',
    modes: [{ group: 'web', mode: 'enforce' }],
  });
  expect(textOf(await set('web', null))).toBeNull();
  await expect(draft({ does: 'delete', ...reference })).rejects.toThrow('Waive it instead');
});

test('deleting a rule removes its modes, and renames no other rule', async () => {
  const text = 'summary: A\nrules:\n  - motd: {text: a}\n  - motd: {text: b}\n';
  await deployFile('two/compliance/a.yaml', text);
  const reference = { rules: 'two.a', rule: 'motd' };
  await deploy(await draft({ does: 'set-mode', ...reference, mode: 'enforce' }));
  const { changes } = await draft({ does: 'delete', ...reference });
  expect(parse(changes[0].text).rules).toEqual([{ name: 'motd 2', motd: { text: 'b' } }]);
  expect(changes[1]).toEqual({ path: 'two/rule-modes.yaml', text: null });
});

test.each([
  ['- { file: ssh, rule: a, mode: audit }', 'warnings', 'did you mean sshd'],
  ['- { file: sshd, rule: No empty password, mode: audit }', 'warnings', 'has no rule named'],
  ['- { file: sshd, rule: a, mode: enforced }', 'faults', 'rule-modes.yaml:1:'],
  ['- { file: sshd, rule: a, groups: [a], mode: audit }', 'faults', 'did you mean group'],
  ['- { file: sshd, rule: a, group: a & b, mode: audit }', 'faults', 'group: expected'],
  ['sshd: enforce', 'faults', 'expected a list'],
])('a mistake in rule-modes.yaml is reported: %s', async (text, kind, message) => {
  const changes = [{ path: 'baseline/rule-modes.yaml', text }];
  const checked = await api().check({ scope: 'global', base: 0, changes });
  expect(checked[kind]).toEqual([expect.stringContaining(message)]);
});
