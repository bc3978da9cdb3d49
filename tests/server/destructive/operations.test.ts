import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { loadCommands } from '@/agent/cli/command-list';
import { appRouter } from '@/server/api/app-router';
import { COMMANDS } from '@/server/cli/command-list';
import { saveTexts } from '@/server/packs/revision-store';
import { runHere } from '../../agent/cli/run-here';
import { type ConsoleRig, startConsoleRig, writeTexts } from '../../support/console-rig';
import { admin } from '../../support/test-server';
import { addDocument } from '../fleet/groups/reported-documents';
import { addNodes } from '../fleet/nodes/fleet';
import { cardOf } from '../monitoring/reported';
import { proceduresOf } from '../roles-rig';
import { OPERATIONS } from './operations';

const read = (path: string) => readFileSync(path, 'utf8');
const sourcesIn = (folder: string, pattern: RegExp) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => pattern.test(path))
    .map((path) => ({ path, text: read(join(folder, path)) }));

const summaries = new Map([
  ...COMMANDS.map(({ path, summary }) => [`server ${path}`, summary] as const),
  ...(await loadCommands()).map(({ path, summary }) => [`agent ${path}`, summary] as const),
]);

let rig: ConsoleRig;
beforeAll(async () => {
  rig = await startConsoleRig();
});
afterAll(() => rig[Symbol.asyncDispose]());

test('every mutation and command is classified once in operations.ts', () => {
  const mutations = proceduresOf(appRouter).filter(([, { _def }]) => _def.type === 'mutation');
  const all = [...mutations.map(([path]) => `api ${path}`), ...summaries.keys()];
  expect(Object.values(OPERATIONS).flat().sort()).toEqual(all.sort());
});

describe('what cannot be undone says so', () => {
  const NOTICE = /cannot\s+(?:\*\s+)?be\s+(?:\*\s+)?(?:undone|restored)/;
  const routers = sourcesIn('server', /-router\.ts$/).map(({ text }) => text);
  const pages = sourcesIn('app', /\.tsx?$/);
  /** These overwrite what the user has just edited in a form. */
  const FORMS = /\.(?:save|put|setSecrets?)$/;

  function descriptionOf(procedure: string): string | undefined {
    const [group, name] = procedure.split('.');
    const [, router] =
      new RegExp(`  ${group}: (\\w+),`).exec(read('server/api/app-router.ts')) ?? [];
    const [, source = ''] = routers.join('').split(`const ${router} = `);
    return source
      .slice(0, source.search(new RegExp(`\\*/\\n  ${name}[:,]`)) + 1)
      .split('/**')
      .at(-1);
  }

  test.each(OPERATIONS.permanent)('%s', (operation) => {
    const procedure = operation.replace(/^api /, '');
    expect(summaries.get(operation) ?? descriptionOf(procedure)).toMatch(NOTICE);
    if (FORMS.test(procedure)) return;
    for (const page of pages.filter(({ text }) => text.includes(`${procedure}.mutationOptions`))) {
      // A hook's confirmation is in the component that uses it.
      const hook = /use-[\w-]+(?=\.ts$)/.exec(page.path)?.[0];
      const { text } = pages.find((other) => hook && other.text.includes(`/${hook}'`)) ?? page;
      const shared = text.includes('ui/remove-dialog')
        ? read('app/_components/ui/remove-dialog.tsx')
        : '';
      expect(text + shared, page.path).toMatch(NOTICE);
    }
  });
});

describe('a rollback undoes, and a preview lists the same files as', () => {
  const scope = 'global';
  const manifest = 'name: custom\nversion: 1.0.0\nsummary: Ours.\n';
  /** The built-in check in the release from which its override was copied. */
  const OLD_CHECK = read('packs/linux/checks/memory.yaml').replace('attempts: 3', 'attempts: 2');
  const BEFORE = {
    'offboarding/pack.yaml': manifest.replace('custom', 'offboarding'),
    'offboarding/compliance/lock-ada.yaml':
      'summary: Lock\nrules: [{ user: { name: ada, locked: true } }]\n',
    'custom/pack.yaml': manifest,
    'custom/checks/a.yaml': 'summary: A\npassive: true\n',
    'custom/roles/c.yaml': 'summary: C\nname: c\nport: 80\n',
    'custom/watches/b.yaml': 'summary: B\nrunning: { processes: [cron] }\n',
    'linux/checks/memory.yaml': OLD_CHECK.replace('interval: 30s', 'interval: 10s'),
    'linux/parameters.yaml': 'memory_warning: 70\n',
    'monitors/targets/job.yaml': 'type: heartbeat\nperiod: 1d\n',
  };
  let base: number;
  let folder: string;

  /** The words of a command with a preview, or a call. */
  type Action = (() => string[]) | { readonly call: () => Promise<unknown> };

  /** Changing a rule file needs the permission. */
  const enforcer = () => rig.server.as({ ...admin, grants: ['enforce'] });

  const CASES: Readonly<Record<string, Action>> = {
    'server packs push': () => ['push', folder],
    'server packs rollback': () => ['rollback', '0'],
    'server packs set': () => ['set', 'linux', 'memory_warning=60'],
    'server packs parameters set': () => ['parameters', 'set', 'linux', 'memory_warning'],
    'server packs delete': () => ['delete', 'custom', '--scope', scope],
    'server packs promote': () => ['promote', 'linux', '--from', 'zone:default', '--scope', scope],
    'server packs update': () => ['update', 'linux', '--scope', scope],
    'api packs.setThresholds': {
      async call() {
        await reportMemoryCheck();
        await rig.api.packs.setThresholds({
          check: 'linux.memory',
          scope: {},
          values: { memory_warning: 60 },
        });
        expect(await rig.texts()).toEqual({
          ...BEFORE,
          'linux/parameters.yaml': 'memory_warning: 60\n',
        });
        await rig.server.database.query('DELETE FROM "Node"');
      },
    },
    'server devices thresholds': {
      async call() {
        const credentials = { version: '2c', community: 'public' } as const;
        const { nodeId } = await rig.api.devices.save({
          address: '127.0.0.1:9',
          name: 'nas',
          credentials,
        });
        const check = 'snmp.storage';
        const expressions = [{ key: 'warning_if', text: '1 > {{parameters.storage_warning}}' }];
        await addDocument(rig.server, nodeId, ['check', check], cardOf(check, { expressions }));
        const set = (value: string) => rig.run('devices', 'thresholds', 'nas', check, value);
        expect(await set('storage_warning=high')).toMatchObject({
          stderr: expect.stringContaining('Invalid setting'),
        });
        expect((await set('storage_warning=80')).stdout).toMatch(/^Node nas +80\b/m);
        const deployed = async () => JSON.stringify(await rig.api.packs.files({ scope }));
        await rig.api.packs.setThresholds({
          check,
          scope: { group: 'snmp' },
          values: { storage_warning: 70 },
        });
        expect(await deployed()).toContain(nodeId);
        await rig.api.nodes.remove({ nodeId });
        expect(await deployed()).not.toContain(nodeId);
      },
    },
    'api packs.push': {
      call: () =>
        rig.api.packs.push({
          scope,
          base,
          reason: 'A',
          changes: [{ path: 'linux/parameters.yaml', text: null }],
        }),
    },
    'api packs.restore': {
      call: () => enforcer().packs.restore({ scope, base, reason: 'A', revision: 0 }),
    },
    'api packs.removeCheck': { call: () => rig.api.packs.removeCheck({ name: 'a', kind: 'node' }) },
    'api packs.saveWatch': {
      call: () =>
        rig.api.packs.saveWatch({
          name: 'b',
          definition: { summary: 'C', running: { processes: ['sshd'] } },
        }),
    },
    'api packs.removeWatch': { call: () => rig.api.packs.removeWatch({ name: 'b' }) },
    'api packs.removeService': { call: () => rig.api.packs.removeService({ name: 'c' }) },
    'api hostAccess.endRemoval': {
      call: () => enforcer().hostAccess.endRemoval({ rules: 'offboarding.lock-ada' }),
    },
    'api monitors.save': {
      call: () =>
        rig.api.monitors.save({
          name: 'job',
          replace: true,
          definition: { type: 'heartbeat', period: '2d' },
        }),
    },
    'api monitors.remove': { call: () => rig.api.monitors.remove({ name: 'job' }) },
    'api monitors.removeMany': { call: () => rig.api.monitors.removeMany({ names: ['job'] }) },
    'api monitors.setPaused': {
      call: () => rig.api.monitors.setPaused({ names: ['job'], paused: true }),
    },
  };
  /** Aborts are tested in rollouts.test.ts. */
  const OTHERS = ['api rollouts.abort', 'server packs rollout abort'];

  async function reportMemoryCheck(): Promise<void> {
    const expressions = [{ key: 'warning_if', text: '1 > {{parameters.memory_warning}}' }];
    const parameter = {
      ...{ name: 'memory_warning', type: 'float', help: '', unit: '', isSecret: false },
      ...{ value: '70', default: '85', level: 'global', place: '' },
    };
    await addNodes(rig.server, [{ id: 'a' }], Date.now());
    await addDocument(
      rig.server,
      'a',
      ['check', 'linux.memory'],
      cardOf('linux.memory', { expressions }),
    );
    await addDocument(rig.server, 'a', ['pack', 'linux'], {
      ...{ name: 'linux', version: '1.0.0', summary: '', level: 'core', directories: [] },
      ...{ parameters: [parameter], files: [], notLoaded: [] },
    });
  }

  beforeAll(async () => {
    folder = rig.folder({ 'linux/parameters.yaml': 'memory_warning: 50\n' });
    await rig.run('packs', 'push', rig.folder(BEFORE), '--reason', 'Start');
    const { database } = rig.server;
    const hashes = await saveTexts(database, [read('packs/linux/checks/memory.yaml'), OLD_CHECK]);
    await database.query(
      'UPDATE "PackRevision" SET changed = replace(changed::text, $1, $2)::jsonb',
      [...hashes],
    );
    await rig.run('packs', 'push', folder, '--reason', 'Start', '--scope', 'zone:default');
  });

  test.each(OPERATIONS.revision.filter((one) => !OTHERS.includes(one)))('%s', async (operation) => {
    const action = CASES[operation];
    if (action === undefined) throw new Error(`Add a case for ${operation}.`);
    base = await rig.revision();
    if (typeof action !== 'function') await action.call();
    else {
      const [verb = '', ...words] = action();
      const dryRun = verb === 'push' ? ['preview', ...words] : [verb, ...words, '--dry-run'];
      const { stdout } = await rig.run('packs', ...dryRun);
      expect(await rig.revision()).toBe(base);
      expect(await rig.run('packs', verb, ...words, '--reason', 'A')).toMatchObject({ code: 0 });
      const listed = [...stdout.matchAll(/^(add|change|overwrite|remove) (\S+)/gm)];
      const effect = await rig.api.packs.differences({
        scope,
        from: base,
        to: await rig.revision(),
      });
      expect(listed.map(([, verb, path]) => [path, verb === 'remove']).sort()).toEqual(
        effect.map(({ path, change }) => [path, change === 'removed']).sort(),
      );
    }
    expect(await rig.texts()).not.toEqual(BEFORE);
    await rig.run('packs', 'rollback', String(base), '--reason', 'Undo');
    expect(await rig.texts()).toEqual(BEFORE);
  });

  test.each(['rollback', 'abort'])('an update can be repeated after its %s', async (undo) => {
    const update = (...words: string[]) =>
      rig.run('packs', 'update', 'linux', '--scope', scope, ...words);
    const { stdout } = await update('--dry-run');
    expect(stdout).toMatch(/^ {2}\+ attempts: 3$/m);
    base = await rig.revision();
    const { changes, follows } = await rig.api.packs.edit({
      scope,
      edit: { does: 'update', pack: 'linux' },
    });
    const rollout = undo === 'abort' ? {} : undefined;
    // Without a node to wait for, the rollout could finish before its abort.
    await addNodes(rig.server, [{ id: 'waiting' }], Date.now());
    onTestFinished(async () => {
      await rig.server.database.query(`DELETE FROM "Node" WHERE id = 'waiting'`);
    });
    await rig.api.packs.push({ scope, base, changes, follows, reason: 'A', rollout });
    expect((await rig.texts())['linux/checks/memory.yaml']).toMatch(/interval: 10s.*attempts: 3/s);
    if (undo === 'abort') await rig.api.rollouts.abort({ scope, reason: 'Undo' });
    else await rig.run('packs', 'rollback', String(base), '--reason', 'Undo');
    expect((await update('--dry-run')).stdout).toBe(stdout);
  });
});

describe('the previous files are kept by', () => {
  const keptIn = (stdout: string) => /previous versions are in (.+)\.$/m.exec(stdout)?.[1] ?? '';

  test('server packs pull', async () => {
    await rig.run(
      'packs',
      'push',
      rig.folder({ 'linux/notes.md': 'Deployed.' }),
      '--reason',
      'A',
      '--replace',
    );
    const folder = rig.folder({ 'linux/notes.md': 'Unsaved work.' });
    const { stdout } = await rig.run('packs', 'pull', folder);
    expect(read(join(keptIn(stdout), 'linux/notes.md'))).toBe('Unsaved work.');
    expect(keptIn((await rig.run('packs', 'pull', folder)).stdout)).toBe('');
    expect((await rig.run('packs', 'preview', folder)).stderr).toContain('already deployed');
  });

  test.each([
    ['delete', 'local', 'local'],
    ['promote', 'zone', 'zone'],
    ['update', 'local', 'local'],
  ])('agent packs %s', async (verb, level, text) => {
    const check = (name: string) => `# ${name}\npassive: true\n\nsummary: Old\n`;
    const core = rig.folder({
      'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Ours.\n',
      'shop/checks/a.yaml': check('core').replace('Old', 'New'),
    });
    const data = rig.folder();
    writeTexts(join(data, 'packs'), {
      'zone/shop/checks/a.yaml': check('zone'),
      'local/shop/checks/a.yaml': check('local'),
      'local/shop/.origin/checks/a.yaml': check('core'),
    });
    const { stdout } = await runHere(
      ['packs', verb, 'shop', '--data', data, '--packs', core],
      core,
    );
    expect(keptIn(stdout)).toBe(join(data, 'packs', level, '.replaced/1'));
    expect(read(join(keptIn(stdout), 'shop/checks/a.yaml'))).toBe(check(text));
    expect(await runHere(['packs', 'check', '--data', data, '--packs', core], core)).toMatchObject({
      code: 0,
    });
  });
});

test('config apply --prune does what its dry run lists, and an export restores all but secrets', async () => {
  const apply = (text: string, options = {}) =>
    rig.api.provisioning.applyFiles({
      files: [{ path: 'a.yaml', text, secrets: { 'env:SMTP_PASSWORD': 'a' } }],
      ...options,
    });
  const exported = async () => (await rig.api.provisioning.export()).text;
  const example = read('examples/alerting.yaml');
  await apply(example);
  const before = await exported();
  const empty = 'channels: []\nroutes: []\nsilences: []\n';
  const plan = await apply(empty, { prune: true, dryRun: true });
  expect(await exported()).toBe(before);
  expect(await apply(empty, { prune: true })).toEqual({ ...plan, dryRun: false });
  expect(plan.changes).toContainEqual(
    expect.objectContaining({
      kind: 'channel',
      details: [expect.stringContaining('cannot be restored')],
    }),
  );
  await expect(apply(before)).rejects.toThrow(/secret|stored/);
  await apply(example);
  expect(await exported()).toBe(before);
});
