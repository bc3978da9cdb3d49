import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Deployment } from './support/deployment';
import {
  CURRENT,
  FIXTURE_PACKS,
  RELEASE_1,
  RELEASE_2,
  RELEASE_3,
  RELEASE_4,
  RELEASE_5,
} from './support/paths';
import { cliJson, eventually, runCli, type Untyped } from './support/processes';
import { writeFiles } from './support/write-files';

const deployment = new Deployment();
const manifest = (name: string) => ({ name, version: '1.0.0', summary: 'Custom' });
const fixture = (path: string) => readFileSync(join(FIXTURE_PACKS, 'shop', path), 'utf8');

afterAll(() => deployment.close());

describe('packs that release 1 accepts', () => {
  const variables = { OPSBRO_DATA: join(deployment.directory, 'files') };
  const packs = join(variables.OPSBRO_DATA, 'packs/local');
  const rule = { directory: { directory: deployment.directory } };
  const rules = (keys: object) => ({ compliance: { verify_if: 'True', rule, ...keys } });
  const collector = (name: string) => fixture('collectors/queue.mjs').replaceAll('queue', name);
  const warned = {
    'own/checks/owner.yaml': { check: { critical_if: 'False', owner: 'bob' } },
    'own/checks/service.yaml': { service: { check: { script: '/bin/true', owner: 'bob' } } },
    'own/detectors/owner.yaml': { detector: { apply_if: 'True', add_groups: ['a'], owner: 'bob' } },
    'own/compliance/owner.yaml': rules({ owner: 'bob' }),
    'own/compliance/both.yaml': rules({ if: 'False' }),
    'own/compliance/prose.yaml': rules({ verify_if: undefined, if: 'on web hosts' }),
    'own/compliance/stages.yaml': rules({ environments: ['production'] }),
    'own/compliance/title.yaml': rules({ display_name: 2024 }),
    'own/compliance/variables.yaml': rules({ variables: { 'a-b': [1] } }),
    'own/compliance/several.yaml': rules({ if: 'True', display_name: '', environments: 'all' }),
    'own/installors/draft.yaml': { todo: 'later' },
    'own/installers/draft.yaml': '[',
    'storage/collectors/smart.mjs': collector('smart'),
    'zfs/collectors/zfs.mjs': collector('zfs'),
  };
  const silent = {
    ...Object.fromEntries(
      ['own', 'storage', 'zfs'].map((name) => [`${name}/pack.yaml`, manifest(name)]),
    ),
    'zfs/parameters.yaml': 'permissions: 0o644',
    '../global/zfs/parameters.yaml': { permissions: { type: 'int', default: 0, help: 'Mode.' } },
    'own/compliance/notes.yaml': rules({ notes: 'use {{}}', rule: { ...rule, why: 'no {{ }}' } }),
    'own/functions/is_leader.mjs': fixture('functions/doubled.mjs').replaceAll(
      'doubled',
      'is_leader',
    ),
    'own/compliance/leader.yaml': rules({ verify_if: 'is_leader(2) == 4' }),
    'own/checks/smart.yaml': { summary: 's', critical_if: '{{collector.smart.depth}} > 1' },
    'storage/compliance/values.yaml': {
      summary: 's',
      rules: [
        { 'cron-job': { name: 'never', schedule: '0 0 31 2 *', command: 'true' } },
        { 'authorized-keys': { user: 'nobody', keys: [`# ssh-ed25519 ${'A'.repeat(68)}`] } },
        rule,
      ],
    },
  };
  const audit = async (installation: string, pack: string) => {
    const { code, stdout } = await runCli(
      installation,
      ['compliance', 'check', join(packs, pack), '--json'],
      variables,
    );
    return { code, reports: JSON.parse(stdout).reports as Untyped[] };
  };

  beforeAll(() => {
    writeFiles(packs, { ...warned, ...silent });
    for (const link of ['gone', 'zfs/gone.md']) symlinkSync('missing', join(packs, link));
  });

  test('load, with a warning for everything that is ignored', async () => {
    expect((await cliJson(RELEASE_1.installation, ['packs', 'check'], variables)).faults).toEqual(
      [],
    );
    const { code, stdout } = await runCli(CURRENT, ['packs', 'check', '--json'], variables);
    const { faults, warnings } = JSON.parse(stdout);
    expect({ code, faults }).toEqual({ code: 0, faults: [] });
    expect(warnings.map((text: string) => text.split(':')[0]).sort()).toEqual(
      [...Object.keys(warned), 'gone', 'zfs'].map((path) => join(packs, path)).sort(),
    );
  });

  test('give the same audit results and exit code', async () => {
    const before = await audit(RELEASE_1.installation, 'own');
    expect(before.code).toBe(0);
    expect(await audit(CURRENT, 'own')).toMatchObject({
      code: 0,
      reports: before.reports.map(({ id, state }) => ({ id, state })),
    });
  });

  test('report a value that cannot work, and still run the other rules of its file', async () => {
    const invalid = { state: 'drifted', reason: expect.stringContaining('correct the rule') };
    expect((await audit(CURRENT, 'storage')).reports).toMatchObject([
      { rules: [invalid, invalid, { state: 'compliant' }] },
    ]);
  });
});

test.each([
  { release: RELEASE_3, watches: ['cron-errors', 'daemons'] },
  { release: RELEASE_4, watches: ['job-errors', 'shop-errors'] },
])(
  'watches written for release $release.number load beside the built-in packs',
  async ({ release, watches }) => {
    const variables = { OPSBRO_DATA: join(deployment.directory, `watches-${release.number}`) };
    const packs = join(variables.OPSBRO_DATA, 'packs/local');
    mkdirSync(packs, { recursive: true, mode: 0o700 });
    cpSync(join(release.fixtures, 'local'), packs, { recursive: true });
    expect(await cliJson(CURRENT, ['packs', 'check'], variables)).toMatchObject({
      faults: [],
      warnings: [],
      notLoaded: [],
    });
    const { stdout } = await runCli(CURRENT, ['packs', 'show', 'services'], variables);
    for (const name of watches) expect(stdout).toContain(name);
  },
);

test.each([RELEASE_4, RELEASE_5])(
  'agent.yaml with the keys of release $number loads without a warning',
  async (release) => {
    const data = join(deployment.directory, `settings-${release.number}`);
    writeFiles(data, { 'agent.yaml': readFileSync(join(release.fixtures, 'agent.yaml'), 'utf8') });
    for (const installation of [release.installation, CURRENT]) {
      expect(await runCli(installation, ['agent', 'print', 'name'], { OPSBRO_DATA: data })).toEqual(
        {
          code: 0,
          stdout: 'web-9\n',
          stderr: '',
        },
      );
    }
  },
);

test.each([
  ['local.json', '{"comment": "mine", "name": "web-9"}', /^web-9$/m],
  ['local.json', '{"name": "web-9", "display_name": "other", "port": "x"}', /^web-9$/m],
  ['local.json', '[1]', /\w/],
  ['local.json', '{"name": ', /\w/],
  ['agent.yml', 'name: web-9\nlock: /run/other.lock', /^web-9$/m],
])('%s, which release 1 did not read, may contain %j', async (file, text, name) => {
  const data = join(deployment.directory, crypto.randomUUID());
  writeFiles(data, { [file]: text });
  expect(await runCli(CURRENT, ['agent', 'print', 'name'], { OPSBRO_DATA: data })).toEqual({
    code: 0,
    stdout: expect.stringMatching(name),
    stderr: expect.stringMatching(`Warning: Ignoring .*${file}`),
  });
});

test.each([
  { release: RELEASE_1, dormant: ['if', 'installer', 'linked/rule', 'unit', 'variable'] },
  { release: RELEASE_2, dormant: [] },
  { release: RELEASE_3, dormant: [] },
  { release: RELEASE_4, dormant: [] },
  { release: RELEASE_5, dormant: [] },
])(
  'only rules that release $release.number did not run stop at auditing',
  async ({ release, dormant }) => {
    const agent = deployment.agent(release.installation, `rules-${release.number}`);
    await agent.configure();
    const pack = join(agent.directory, 'packs/local/own');
    const flag = join(agent.directory, 'flag');
    const rule = { 'file-content': { file: join(agent.directory, 'managed'), content: 'a' } };
    const rules = (keys: object) => ({
      compliance: { mode: 'enforce', interval: '1s', rule, ...keys },
    });
    const active = rules({ verify_if: 'True' });
    writeFiles(pack, {
      'pack.yaml': manifest('own'),
      'compliance/active.yaml': active,
      'compliance/later.yaml': rules({ verify_if: `file_exists('${flag}')` }),
      'compliance/if.yaml': rules({ if: 'True' }),
      'compliance/unit.yaml': rules({ verify_if: 'True', interval: '1 sec' }),
      'compliance/variable.yaml': rules({
        verify_if: 'True',
        variables: { a: 'True' },
        rule: { ...rule, if: '{{variables.a}}' },
      }),
      'installors/installer.yaml': active,
      '.shared/rule.yaml': active,
    });
    symlinkSync('../.shared', join(pack, 'compliance/linked'));
    const nextResults = (sinceMs = Date.now()) =>
      eventually(async () => {
        const own: Untyped[] = (await agent.api('/v1/compliance')).filter(
          (file: Untyped) => file.pack === 'own',
        );
        expect(own).not.toEqual([]);
        for (const file of own) expect(file.rules[0].atMs).toBeGreaterThan(sinceMs);
        return own;
      });
    await agent.start();
    await nextResults(0);
    await agent.stop();

    writeFiles(agent.directory, { flag: '' });
    agent.installation = CURRENT;
    await agent.start();
    const results = await nextResults();
    await agent.stop();
    expect(results).toHaveLength(7);
    const audited = results.filter((file) =>
      file.rules[0].reason.includes('before the agent upgrade'),
    );
    expect(audited.map(({ id }) => id)).toEqual(dormant.map((name) => `own.${name}`));
  },
);
