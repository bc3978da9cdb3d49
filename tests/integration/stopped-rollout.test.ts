import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { User } from '@/common/admin/user';
import type { RolloutView } from '@/common/packs/rollout';
import { until } from '../scripts/launched';
import { startTestServer, type TestServer, viewer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const PATIENCE_MS = 120_000;
const NODES = ['web-1', 'web-2', 'web-3', 'web-4'];
const scope = 'global';
const operator: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator', grants: ['enforce'] };

const directory = mkdtempSync(join(tmpdir(), 'opsbro-preview-'));
let server: TestServer;
let fleet: SmallFleet;

beforeAll(async () => {
  server = await startTestServer();
  fleet = new SmallFleet(server);
  for (const name of NODES) await fleet.add(name);
  await until('all report', async () => {
    const { rows } = await server.database.query(
      'SELECT FROM "Node" WHERE "lastReportAt" IS NOT NULL',
    );
    return rows.length === NODES.length;
  });
}, PATIENCE_MS);

afterAll(async () => {
  await fleet?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true, force: true });
});

const api = () => server.as(operator);

/** A check that is critical if the host has more memory than this. */
const check = (bytes: number) =>
  `summary: Ours\ncritical_if: "{{collector.memory.memtotal}} > ${bytes}"\ninterval: 1s\nattempts: 1\n`;

/** Pushes one file to one node first, then to all. @returns the roll-out once it has ended */
async function rollOut(path: string, text: string, holdMs: number): Promise<RolloutView> {
  const { revision: base } = await api().packs.files({ scope });
  const rollout = { waves: ['1', 'all'], holdMs, awayMs: 0 };
  await api().packs.push({ scope, base, reason: path, changes: [{ path, text }], rollout });
  const last = async () => (await api().rollouts.list({ scope }))[0];
  await until('it has ended', async () => ['done', 'undone'].includes((await last())?.state ?? ''));
  return (await last()) as RolloutView;
}

/** The revision of each node, once none is behind. */
async function settled(): Promise<readonly number[]> {
  const [newest] = await api().packs.history({ scope });
  const running = async () => (await api().packs.nodes({ scope })).map(({ revision }) => revision);
  await until('all run the newest', async () =>
    (await running()).every((revision) => revision === newest?.number),
  );
  return running();
}

test(
  'a good revision reaches all nodes, and a bad one is rolled back after one node',
  async () => {
    const good = await rollOut('linux/checks/ours.yaml', check(2 ** 60), 1_000);
    expect(good).toMatchObject({ state: 'done', reason: '', wave: 2 });
    expect(await settled()).toEqual([1, 1, 1, 1]);

    // The hold is so long that only a failing check can end it.
    const red = await rollOut('linux/checks/ours.yaml', check(1), 3_600_000);
    expect(red).toMatchObject({ state: 'undone', wave: 1, nodes: [{ state: 'failed' }] });
    expect(red.reason).toMatch(/^web-\d: linux\.ours is critical/);
    expect(await settled()).toEqual([3, 3, 3, 3]);
    const { files } = await api().packs.files({ scope });
    expect(files.map(({ text }) => text)).toEqual([check(2 ** 60)]);
    const [undone] = await api().packs.history({ scope });
    expect(undone).toMatchObject({
      author: 'server',
      reason: /^Rolled back to revision 1 because 2 was/,
    });
  },
  PATIENCE_MS,
);

test(
  'each node previews a push without applying it',
  async () => {
    const { revision: base, files } = await api().packs.files({ scope });
    // A file in a private directory is treated as private.
    chmodSync(directory, 0o755);
    const secret = join(directory, 'secret');
    const open = join(directory, 'open');
    writeFileSync(secret, 'hidden\n', { mode: 0o600 });
    writeFileSync(open, 'before\n', { mode: 0o644 });
    const rule = (file: string) =>
      `  - file-content: { file: ${file}, content: "after\\n" }\n    name: ${basename(file)}\n`;
    const draft = {
      ...{ scope, base },
      changes: [
        // As in built-in checks: the OS is known without inspecting the host.
        { path: 'linux/checks/ours.yaml', text: `${check(1)}if: "system_get_os() != 'none'"\n` },
        { path: 'linux/checks/told.yaml', text: 'summary: Told\npassive: true\n' },
        {
          path: 'linux/compliance/ours.yaml',
          text: `summary: Ours\nrules:\n${rule(secret)}${rule(open)}`,
        },
      ],
    };
    await expect(server.as(viewer).packs.preview(draft)).rejects.toThrow(/operator/);
    const { answers, silent } = await api().packs.preview(draft);
    expect(silent).toEqual([]);
    expect(answers).toMatchObject([
      {
        nodes: { length: NODES.length },
        preview: {
          faults: [],
          checks: [{ check: 'linux.ours', before: 'ok', after: 'critical' }],
          unknown: ['linux.told: passive checks cannot be previewed'],
        },
      },
    ]);
    const [{ rules } = { rules: [] }] = answers.map(({ preview }) => preview);
    expect(rules.map(({ rule: name, after, changes }) => [name, after, changes[0]?.diff])).toEqual([
      ['secret', 'drifted', ''],
      ['open', 'drifted', expect.stringContaining('-before\n+after')],
    ]);
    expect(readFileSync(open, 'utf8')).toBe('before\n');
    expect(await api().packs.files({ scope })).toMatchObject({ revision: base, files });

    const wrong = {
      ...draft,
      changes: [{ path: 'linux/checks/a.yaml', text: 'critical_if: "1 <"' }],
    };
    const { by, faults } = await api().packs.check(wrong);
    expect(by).toBeNull();
    expect(NODES).toContain(
      (await api().packs.check({ ...wrong, changes: [{ path: 'linux/a.md', text: '' }] })).by,
    );
    expect(faults[0]).toMatch(/^linux\/checks\/a\.yaml/);
    const refused = await api().packs.preview(wrong);
    expect(refused.faults).toEqual(faults);
    expect(refused.answers[0]?.preview.faults[0]).toMatch(/^linux\/checks\/a\.yaml/);
    const old = await api().packs.preview({ ...draft, base: base - 1 });
    expect(old.answers).toEqual([]);
    expect(old.silent[0]?.reason).toMatch(/The node runs revision \d+ of global/);
  },
  PATIENCE_MS,
);

test(
  'a preview shows detector matches and rendered templates, without reading the host for them',
  async () => {
    const { revision: base } = await api().packs.files({ scope });
    const detector = (name: string, condition: string) => ({
      path: `linux/detectors/${name}.yaml`,
      text: `summary: Ours\nif: "${condition}"\ngroups: [${name}]\n`,
    });
    const generator = (name: string, more = '') => ({
      path: `linux/generators/${name}.yaml`,
      text: `summary: Ours\nmode: audit\npath: ${join(directory, name)}\ntemplate: a.tpl\n${more}`,
    });
    chmodSync(directory, 0o755);
    writeFileSync(join(directory, 'locked'), 'hidden\n', { mode: 0o600 });
    const changes = [
      detector('host', `file_exists('${directory}')`),
      detector('large', '{{collector.memory.memtotal}} > 0'),
      detector('small', '{{collector.memory.memtotal}} < 0'),
      generator('locked'),
      generator('private', 'permissions: "0600"\n'),
      generator('public'),
      { path: 'linux/generators/templates/a.tpl', text: 'sum = {{ 1 + 2 }}\n' },
    ];
    const { answers } = await api().packs.preview({ scope, base, changes });
    expect(answers.map(({ nodes }) => nodes.length)).toEqual([NODES.length]);
    expect(answers[0]?.preview.detectors).toMatchObject([
      { detector: 'linux.host', result: 'unknown', groups: [] },
      { detector: 'linux.large', result: 'matched', groups: ['large'] },
      { detector: 'linux.small', result: 'not-matched', groups: [] },
    ]);
    expect(
      answers[0]?.preview.rules.map(({ rule, changes: [first] }) => [rule, first?.rendered]),
    ).toEqual([
      ['locked', undefined],
      ['private', undefined],
      ['public', 'sum = 3\n'],
    ]);
  },
  PATIENCE_MS,
);

test(
  'a node evaluates each subexpression of a draft file',
  async () => {
    const { revision: base } = await api().packs.files({ scope });
    const [node] = await api().packs.nodes({ scope });
    const path = 'linux/checks/written.yaml';
    const write = (text: string) => {
      const draft = { scope, base, changes: [{ path, text }] };
      return api().packs.explain({ ...draft, path, nodeId: node?.nodeId ?? '' });
    };
    const variables = 'variables:\n  total: "{{collector.memory.memtotal}}"\n';
    const parts = await write(
      `summary: W\n${variables}critical_if: "{{variables.total}} > {{parameters.memory_warning}}"\n`,
    );
    expect(parts).toMatchObject([
      { key: 'variables.total', explanation: { outcome: { is: 'value' } } },
      { key: 'critical_if', explanation: { outcome: { isTrue: true } } },
    ]);
    expect(parts[1]?.explanation.root.children).toMatchObject([
      { text: '{{variables.total}}', outcome: parts[0]?.explanation.outcome },
      { text: '{{parameters.memory_warning}}', origin: { pack: 'linux', level: 'core' } },
    ]);
    await expect(write('summary: W\ncritical_if: "1 <"\n')).rejects.toThrow(/^linux\/.*yaml:2:/);
    await expect(write('summary: W\npassive: true\n')).rejects.toThrow(/has no expression/);
    const role = { path: 'linux/roles/written.yaml', nodeId: node?.nodeId ?? '' };
    const text = `summary: W\nhealthy_if: "{{checks.linux.memory.state}} != 'critical'"\n`;
    const ofRole = { scope, base, changes: [{ path: role.path, text }] };
    expect(await api().packs.explain({ ...ofRole, ...role })).toMatchObject([
      { key: 'healthy_if' },
    ]);
  },
  PATIENCE_MS,
);

test.each([
  {
    what: 'a template that does not render',
    files: {
      'linux/generators/ours.yaml': 'summary: Ours\npath: /nowhere/ours\ntemplate: ours.tpl\n',
      'linux/generators/templates/ours.tpl': '{% if %}',
    },
    reason: /revision rejected: .*ours/,
  },
  {
    what: 'a template that fails while it writes',
    files: {
      'linux/generators/ours.yaml': 'summary: Ours\npath: /nowhere/ours\ntemplate: ours.tpl\n',
      'linux/generators/templates/ours.tpl': '{{ 1 / ({{collector.memory.memtotal}} * 0) }}',
    },
    reason: /the rule “ours” of linux\.generators\.ours fails: /,
  },
  {
    what: 'a rule that fails',
    files: {
      'linux/compliance/ours.yaml':
        'summary: Ours\ninterval: 1s\nrules:\n  - directory: { directory: /tmp }\n    name: tmp\n    if: "1 / ({{collector.memory.memtotal}} * 0) > 1"\n',
    },
    reason: /the rule “tmp” of linux\.ours fails/,
  },
])(
  '$what stops the rollout at the first node',
  async ({ files, reason }) => {
    const { revision: base } = await api().packs.files({ scope });
    const changes = Object.entries(files).map(([path, text]) => ({ path, text }));
    const rollout = { waves: ['1', 'all'], holdMs: 3_600_000, awayMs: 0 };
    await api().packs.push({ scope, base, reason: 'Ours', changes, rollout, skipValidation: true });
    const last = async () => (await api().rollouts.list({ scope }))[0];
    await until('it is taken back', async () => (await last())?.state === 'undone');
    expect(await last()).toMatchObject({ wave: 1, nodes: [{ state: 'failed' }] });
    expect((await last())?.reason).toMatch(reason);
    await settled();
  },
  PATIENCE_MS,
);

test(
  'a rule that breaks a service stops at the first node, where the service is restored automatically',
  async () => {
    const file = join(directory, 'service.conf');
    writeFileSync(file, 'good\n');
    writeFileSync(
      join(fleet.owner, 'allowlist.yaml'),
      `enforce: [file-content]\nfiles: [${directory}/]\n`,
    );
    const watched = `summary: Service\ncritical_if: "grep_file('broken', '${file}')"\ninterval: 1s\nattempts: 1\n`;
    expect(await rollOut('linux/checks/service.yaml', watched, 1_000)).toMatchObject({
      state: 'done',
    });
    const rule = `summary: Ours\nmode: enforce\ninterval: 1s\nrules:\n  - file-content: { file: ${file}, content: "broken\\n" }\n    name: conf\n`;
    const broken = await rollOut('linux/compliance/service.yaml', rule, 3_600_000);
    expect(broken).toMatchObject({ state: 'undone', wave: 1, nodes: [{ state: 'failed' }] });
    expect(broken.reason).toMatch(/^web-\d: linux\.service is critical/);
    const last = async () => (await api().rollouts.list({ scope }))[0];
    await until('its change is told', async () => (await last())?.undoings.length === 1);
    expect(await last()).toMatchObject({
      undoings: [{ rule: 'linux.service: conf', isLeft: false, text: `restore ${file}` }],
    });
    expect(readFileSync(file, 'utf8')).toBe('good\n');
  },
  PATIENCE_MS,
);
