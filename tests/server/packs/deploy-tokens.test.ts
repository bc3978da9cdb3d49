import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
  vi,
} from 'vitest';
import type { User } from '@/common/admin/user';
import { createCaller } from '@/server/api/app-router';
import {
  type CommandResult,
  type ConsoleRig,
  runServerCommandIn,
  startConsoleRig,
  type Texts,
  writeTexts,
} from '@/tests/support/console-rig';
import { addUser } from '../access/auth/browser';
import { addNodes } from '../fleet/nodes/fleet';

const scope = 'global';
const DEPLOY = ['rules:deploy'];
const EVERYTHING = ['*:read', '*:write', 'enforce'];
const REASON = ['--reason', 'Test'];
const WAVES = [...REASON, '--waves', 'all', '--hold', '1s'];
const rollout = { waves: ['all'] };

let rig: ConsoleRig;
let owner: User;
let colleague: User;

interface Pipeline {
  run(...words: string[]): Promise<CommandResult>;
  /** Looks the token up again, as each request does. */
  api(): Promise<ReturnType<typeof createCaller>>;
}

async function pipeline(scopes: string[], flags: string[] = [], user = owner): Promise<Pipeline> {
  const words = ['--user', user.email, ...scopes.flatMap((each) => ['--scope', each]), ...flags];
  const { stdout: token, stderr } = await rig.run('tokens', 'create', 'ci', ...words);
  expect(stderr).toBe('');
  const host = { data: rig.folder(), remote: { url: rig.server.url, token } };
  const { services } = rig.server;
  return {
    run: (...given) => runServerCommandIn(host, given),
    async api() {
      const { actor } = await services.doorkeeper.byToken(`Bearer ${token}`, '127.0.0.1');
      return createCaller({ actor, address: '127.0.0.1', services });
    },
  };
}

function pack(name: string, version = 1): Texts {
  const content = `${version} {{parameters.key}}`;
  const rules = [{ name: 'conf', 'file-content': { file: `/etc/${name}.conf`, content } }];
  return {
    [`${name}/pack.yaml`]: `name: ${name}\nversion: 1.0.0\nsummary: A pack.\n`,
    [`${name}/parameters.yaml`]: 'key: { type: string, default: "", secret: true, help: Key. }\n',
    [`${name}/compliance/app.yaml`]: JSON.stringify({ summary: 'App', mode: 'enforce', rules }),
  };
}

const check = (name: string, limit = 2): Texts => ({
  [`${name}/checks/load.yaml`]: `summary: Load\nwarning_if: 1 > ${limit}\n`,
});
const changesOf = (files: Texts) => Object.entries(files).map(([path, text]) => ({ path, text }));
const secret = (name: string, value = 'value') => ({ pack: name, name: 'key', scope, value });
const fileWith = (value: string): string => join(rig.folder({ value }), 'value');
const newest = async () => (await rig.api.rollouts.list({ scope }))[0];
const ok = { code: 0, stderr: '' };
const refused = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) });
const sql = (text: string, values: unknown[] = []) => rig.server.database.query(text, values);

async function pushAs(user: User, files: Texts, more: object = {}): Promise<void> {
  const draft = { scope, base: await rig.revision(), changes: changesOf(files) };
  await rig.server.as(user).packs.push({ ...draft, reason: 'Test', ...more });
}

/** During a freeze, a rollout stays open although the server has no nodes. */
function setPolicy({ isFrozen = false, needsApproval = false }): Promise<void> {
  const freeze = { name: 'Holidays', startsMs: Date.now() - 60_000, durationMs: 3_600_000 };
  const freezes = isFrozen ? [{ ...freeze, recurrence: null }] : [];
  return rig.api.rollouts.setPolicy({ needsApproval, freezes });
}

async function enforcer(name: string): Promise<User> {
  return { ...(await addUser(rig.server, name, 'operator')), grants: ['enforce'] };
}

beforeAll(async () => {
  rig = await startConsoleRig();
  [owner, colleague] = [await enforcer('Owner'), await enforcer('Colleague')];
});
beforeEach(async () => {
  await sql(`UPDATE "User" SET grants = '{enforce}', role = 'operator', "disabledAt" = NULL`);
  await setPolicy({});
  await rig.run('packs', 'rollout', 'abort', ...REASON);
  await rig.clear();
  await sql('DELETE FROM "Secret"');
});
afterAll(() => rig[Symbol.asyncDispose]());

describe('the scope rules:deploy', () => {
  test('deploys, rolls back and removes rules and their secrets, under its name in the audit log', async () => {
    const { run } = await pipeline(DEPLOY);
    for (const version of [1, 2])
      expect(
        await run('packs', 'push', rig.folder(pack('shop', version)), ...REASON),
      ).toMatchObject(ok);
    expect(
      await run('packs', 'rollback', String((await rig.revision()) - 1), ...REASON),
    ).toMatchObject(ok);
    expect(await rig.texts()).toEqual(pack('shop', 1));
    expect(
      await run('packs', 'secrets', 'set', 'shop', 'key', '--file', fileWith('a')),
    ).toMatchObject(ok);
    expect(await run('packs', 'secrets', 'remove', 'shop', 'key')).toMatchObject(ok);
    const { entries } = await rig.api.audit.list({});
    expect(entries.slice(0, 3)).toMatchObject(
      ['packs.remove-secret', 'packs.set-secret', 'packs.push'].map((action) => ({
        action,
        source: 'token:ci',
      })),
    );
  });

  test.each([[EVERYTHING], [[...EVERYTHING, 'rules:preview']]])(
    'is not implied by %j',
    async (scopes) => {
      await pushAs(owner, pack('shop'), { stagedSecrets: [secret('shop')] });
      const base = await rig.revision();
      const { packs } = await (await pipeline(scopes)).api();
      const push = { scope, base, changes: [], reason: 'Test' };
      const { value: _, ...key } = secret('shop');
      for (const call of [
        () => packs.push({ ...push, changes: changesOf(pack('shop', 2)) }),
        () => packs.push({ ...push, stagedSecrets: [secret('shop', 'other')] }),
        () => packs.push({ ...push, stagedSecrets: [secret('shop')], skipUnchangedSecrets: true }),
        () => packs.restore({ scope, base, revision: 0, reason: 'Test' }),
        () => packs.setSecret(secret('shop')),
        () => packs.removeSecret(key),
      ])
        await expect(call()).rejects.toThrow('needs the scope rules:deploy');
    },
  );

  test.each([
    { command: { run: 'load', creates: '/done', stdin: '{{parameters.key}}' } },
    { command: { run: 'load', probe: 'check', environment: { KEY: '{{parameters.key}}' } } },
    {
      'get-url': {
        ...{ url: 'https://example.org/a', file: '/opt/a', sha256: 'a'.repeat(64) },
        headers: { 'X-Key': '{{parameters.key}}' },
      },
    },
  ])('is needed to set or remove the secret of %j', async (rule) => {
    const text = JSON.stringify({ summary: 'App', mode: 'enforce', rules: [rule] });
    await pushAs(owner, { ...pack('shop'), 'shop/compliance/app.yaml': text });
    const { packs: deployer } = await (await pipeline(DEPLOY)).api();
    const { packs } = await (await pipeline(['packs:write', 'rules:preview'])).api();
    const { value: _, ...key } = secret('shop');
    const needs = 'needs the scope rules:deploy';
    await expect(packs.setSecret(secret('shop'))).rejects.toThrow(needs);
    await deployer.setSecret(secret('shop'));
    const push = { scope, base: await rig.revision(), changes: [], reason: 'Test' };
    const stagedSecrets = [secret('shop', 'other')];
    await expect(packs.push({ ...push, stagedSecrets })).rejects.toThrow(needs);
    await expect(packs.removeSecret(key)).rejects.toThrow(needs);
    await deployer.removeSecret(key);
  });

  test('changes a detector that its rules depend on', async () => {
    const { run } = await pipeline(DEPLOY);
    const rules = [{ name: 'motd', 'file-content': { file: '/etc/motd', content: 'a' } }];
    const file = { summary: 'Web', mode: 'enforce', if: "is_in_group('web')", rules };
    const folder = rig.folder({
      ...pack('shop'),
      'shop/compliance/web.yaml': JSON.stringify(file),
    });
    for (const condition of ['True', 'False']) {
      writeTexts(folder, {
        'shop/detectors/web.yaml': `summary: Web\nif: "${condition}"\ngroups: [web]\n`,
      });
      expect(await run('packs', 'push', folder, ...REASON)).toMatchObject(ok);
    }
  });

  test.each([
    [`grants = '{}'`, '"enforce" permission'],
    [`role = 'viewer'`, 'requires the role operator'],
    ['"disabledAt" = now()', 'disabled account'],
  ])('ends when the owner has %s', async (change, text) => {
    const tokens = [await pipeline(DEPLOY), await pipeline([...DEPLOY, ...EVERYTHING])];
    await sql(`UPDATE "User" SET ${change} WHERE id = $1`, [owner.id]);
    for (const { run } of tokens)
      expect(await run('packs', 'push', rig.folder(pack('shop')), ...REASON)).toMatchObject(
        refused(text),
      );
    expect(await rig.texts()).toEqual({});
  });

  test.each(['rules:deploy', 'rules:preview'])(
    '%s is granted only to an owner with enforce',
    async (name) => {
      const wanted = { name: 'ci', scopes: [name], expiresInDays: 1 };
      for (const user of [
        { ...owner, grants: [] },
        { ...owner, role: 'viewer' as const },
      ])
        await expect(rig.server.as(user).tokens.create(wanted)).rejects.toThrow(
          '"enforce" permission',
        );
      await sql(`UPDATE "User" SET grants = '{}'`);
      expect(
        await rig.run('tokens', 'create', 'ci', '--user', owner.email, '--scope', name),
      ).toMatchObject(refused('"enforce" permission'));
    },
  );

  test('controls only the rollouts that its token started', async () => {
    await setPolicy({ isFrozen: true });
    const [own, other] = [await pipeline(DEPLOY), await pipeline(DEPLOY)];
    await own.run('packs', 'push', rig.folder(pack('shop')), ...WAVES);
    for (const words of [['pause'], ['resume'], ['edit', '--hold', '5s'], ['abort', ...REASON]]) {
      expect(await other.run('packs', 'rollout', ...words)).toMatchObject(refused('did not start'));
      expect(await own.run('packs', 'rollout', ...words)).toMatchObject(ok);
    }
  });

  test('cannot approve the rules or secrets of another user', async () => {
    await pushAs(owner, pack('shop'));
    await setPolicy({ needsApproval: true });
    const author = await (await pipeline(DEPLOY)).api();
    const approver = await (await pipeline([...DEPLOY, ...EVERYTHING], [], colleague)).api();
    for (const content of [
      { changes: changesOf(pack('shop', 2)) },
      { changes: [], stagedSecrets: [secret('shop')] },
    ]) {
      const { revision } = await author.packs.push({
        scope,
        base: await rig.revision(),
        reason: 'Test',
        rollout,
        ...content,
      });
      await expect(approver.rollouts.approve({ scope, revision })).rejects.toThrow(
        'API tokens cannot',
      );
      await author.rollouts.abort({ scope, reason: 'Test' });
    }
  });
});

describe('the scope rules:preview', () => {
  test('previews a rule change, and stores nothing', async () => {
    await pushAs(owner, pack('shop'));
    const { run } = await pipeline(['rules:preview']);
    const parameters =
      'key: { type: string, default: "", secret: true, help: Key. }\nother: { type: string, default: hunter2, secret: true, help: Other. }\n';
    const folder = rig.folder({ ...pack('shop', 2), 'shop/parameters.yaml': parameters });
    const counts = async () =>
      (
        await sql(
          `SELECT ${['PackRevision', 'PackText', 'Secret', 'AuditEntry'].map((table) => `(SELECT count(*)::int4 FROM "${table}") AS "${table}"`)}`,
        )
      ).rows;
    const before = await counts();
    expect(await run('packs', 'preview', folder, '--diff')).toMatchObject({
      ...ok,
      stdout: expect.stringContaining('overwrite shop/compliance/app.yaml'),
    });
    expect(await run('packs', 'push', folder, ...REASON, '--replace')).toMatchObject(
      refused('lacks the scope rules:deploy'),
    );
    expect(await counts()).toEqual(before);
  });

  test('cannot confirm a guess of a secret in a pack file', async () => {
    const path = 'shop/parameters.yaml';
    const entry = (value: string, name = 'key') =>
      `${name}: { type: string, default: "${value}", secret: true, help: Key. }`;
    const filesWith = (text: string): Texts => ({ ...pack('shop'), [path]: `${text}\n` });
    await pushAs(owner, filesWith(entry('hunter2')));
    const [placeholder = ''] = /<secret:\w+>/.exec((await rig.texts())[path] ?? '') ?? [];
    const { run, api } = await pipeline(['rules:preview']);
    const { packs } = await api();
    const base = await rig.revision();
    const draftOf = (text: string) => ({ scope, base, changes: [{ path, text: `${text}\n` }] });
    for (const name of ['key', 'other'])
      expect((await packs.mask(draftOf(entry('hunter2', name))))[0]?.text).not.toContain(
        placeholder,
      );
    const right = await packs.preview(draftOf(entry('hunter2')));
    expect(right).toEqual(await packs.preview(draftOf(entry('wrong'))));
    expect(right).toMatchObject({
      faults: [],
      warnings: [expect.stringContaining('cannot compare a secret')],
    });
    await expect(packs.preview(draftOf(`<<: { ${entry('hunter2')} }`))).rejects.toThrow(/<<|merge/);
    const pulled = rig.folder(filesWith(entry(placeholder)));
    expect((await run('packs', 'preview', pulled, '--diff')).stdout).toContain('No changes');
    const written = rig.folder(filesWith(entry('hunter2')));
    const { run: deploy } = await pipeline(DEPLOY);
    expect((await deploy('packs', 'preview', written, '--diff')).stdout).toContain('No changes');
  });

  test('lists an agent that cannot restrict its preview as not previewed', async () => {
    const { prisma } = rig.server.database;
    await addNodes(rig.server, [{ id: 'old', ageMs: 0 }], Date.now());
    onTestFinished(async () => void (await prisma.node.delete({ where: { id: 'old' } })));
    await prisma.node.update({ where: { id: 'old' }, data: { capabilities: ['ordered-rules'] } });
    const draft = { scope, base: await rig.revision(), changes: changesOf(pack('shop')) };
    for (const [scopes, reason] of [
      [['rules:preview'], 'does not support previews for a token'],
      [['rules:preview', ...EVERYTHING], 'does not support previews for a token'],
      [DEPLOY, 'is not connected'],
    ] as const) {
      const { packs } = await (await pipeline([...scopes])).api();
      expect(await packs.preview(draft)).toMatchObject({
        answers: [],
        silent: [{ nodeId: 'old', reason: expect.stringContaining(reason) }],
      });
    }
  });

  test('is not implied by other scopes', async () => {
    const { run } = await pipeline(EVERYTHING);
    expect(await run('packs', 'preview', rig.folder(pack('shop')))).toMatchObject(
      refused('needs the scope rules:preview'),
    );
  });
});

describe('a token that is limited to packs', () => {
  const LIMITED = 'is limited to the pack shop, but this request involves the pack';
  let shop: Pipeline;
  let blog: Pipeline;
  const push = (to: Pipeline, files: Texts, flags = REASON) =>
    to.run('packs', 'push', rig.folder(files), ...flags);

  beforeEach(async () => {
    shop = await pipeline([...DEPLOY, ...EVERYTHING], ['--pack', 'shop']);
    blog = await pipeline(DEPLOY, ['--pack', 'blog', '--pack', 'wiki']);
    expect(await push(shop, pack('shop'))).toMatchObject(ok);
    expect(await push(blog, pack('blog'))).toMatchObject(ok);
  });

  test('is listed with its limits', async () => {
    await pipeline(DEPLOY, ['--pack', 'b', '--pack', 'a', '--require-approval']);
    expect((await rig.run('tokens', 'list')).stdout).toMatch(/active a,b required/);
    const { entries } = await rig.api.audit.list({});
    expect(entries[0]?.after).toMatchObject({ packs: ['a', 'b'], needsApproval: true });
  });

  test.each(['', 'Shop', 'shop,blog', '*', 'shop/checks'])(
    'cannot be created for the pack %j',
    async (name) => {
      const words = ['--user', owner.email, '--scope', 'rules:deploy', '--pack', name];
      expect(await rig.run('tokens', 'create', 'ci', ...words)).toMatchObject(
        refused('expected a pack name'),
      );
    },
  );

  test('shares the server with another repository, without a pull', async () => {
    for (const version of [2, 3]) {
      expect(await push(shop, pack('shop', version))).toMatchObject(ok);
      expect(await push(blog, { ...pack('blog', version), ...pack('wiki') })).toMatchObject(ok);
    }
    expect(await push(blog, pack('wiki'))).toMatchObject(ok);
    expect(await rig.texts()).toEqual({ ...pack('shop', 3), ...pack('wiki') });
  });

  test('pulls and compares only its packs', async () => {
    await rig.server.as(owner).packs.push({
      scope,
      base: await rig.revision(),
      changes: [],
      reason: 'Test',
      stagedSecrets: [secret('blog')],
    });
    const folder = rig.folder();
    await shop.run('packs', 'pull', folder);
    expect(readdirSync(folder).sort()).toEqual(['.pulled.json', 'shop']);
    expect((await shop.run('packs', 'preview', folder, '--diff', '--strict')).stdout).toContain(
      'No changes',
    );
    const { stdout } = await shop.run('packs', 'rollback', '0', '--dry-run');
    expect(stdout).toContain('remove shop/pack.yaml');
    expect(stdout + (await shop.run('packs', 'secrets', 'list')).stdout).not.toContain('blog');
  });

  test('is refused a folder with another pack, even an unchanged one', async () => {
    const folder = rig.folder({ ...pack('shop', 2), ...pack('blog') });
    expect(await shop.run('packs', 'preview', folder)).toMatchObject(refused(`${LIMITED} blog`));
    expect(await shop.run('packs', 'push', folder, ...REASON, '--replace')).toMatchObject(
      refused(`${LIMITED} blog`),
    );
  });

  test('conflicts only with a newer revision of its own packs', async () => {
    const { packs } = await shop.api();
    const draft = { scope, base: await rig.revision(), reason: 'Test' };
    await push(blog, pack('blog', 2));
    const base = await rig.revision();
    await setPolicy({ isFrozen: true });
    await packs.push({ ...draft, changes: changesOf(pack('shop', 2)), rollout });
    expect(await newest()).toMatchObject({ base });
    await shop.run('packs', 'rollout', 'abort', ...REASON);
    expect(await rig.texts()).toEqual({ ...pack('shop'), ...pack('blog', 2) });
    await setPolicy({});
    await push(shop, pack('shop', 3));
    await expect(packs.push({ ...draft, changes: changesOf(pack('shop', 4)) })).rejects.toThrow(
      'is based on',
    );
  });

  test('protects edits on the server, whoever has pushed since', async () => {
    await pushAs(colleague, check('shop'));
    expect(await push(blog, pack('blog', 2))).toMatchObject(ok);
    expect(await push(shop, pack('shop', 2))).toMatchObject(
      refused('Edited on the server since the last push of a folder: shop/checks/load.yaml.'),
    );
    const folder = rig.folder();
    await shop.run('packs', 'pull', folder);
    writeTexts(folder, check('shop', 3));
    expect(await shop.run('packs', 'push', folder, ...REASON)).toMatchObject(ok);
  });

  test('does not have its packs deleted by the folder of an unlimited push', async () => {
    expect(await rig.run('packs', 'push', rig.folder(pack('other')), ...REASON)).toMatchObject(
      refused('blog/pack.yaml'),
    );
  });

  test('rolls back only its own files and secrets', async () => {
    const revision = await rig.revision();
    for (const [name, to] of Object.entries({ shop, blog }))
      await push(to, pack(name, 2), [...REASON, '--secret-file', `${name}.key=${fileWith('a')}`]);
    expect(await shop.run('packs', 'rollback', String(revision), ...REASON)).toMatchObject(ok);
    expect(await rig.texts()).toEqual({ ...pack('shop'), ...pack('blog', 2) });
    expect((await rig.api.packs.secrets({})).map((each) => each.pack)).toEqual(['blog']);
    expect(await push(shop, pack('shop', 3))).toMatchObject(ok);
    expect(await push(blog, pack('blog', 3))).toMatchObject(ok);
  });

  test('cannot change another pack through a form, a monitor or a secret', async () => {
    const api = await shop.api();
    const base = await rig.revision();
    const draft = { scope, base, reason: 'Test', changes: [] };
    const { value: _, ...key } = secret('blog');
    const site = { type: 'http', target: 'https://shop.test/' } as const;
    for (const call of [
      () =>
        api.packs.push({ ...draft, changes: [{ path: 'blog/compliance/app.yaml', text: null }] }),
      () => api.packs.push({ ...draft, stagedSecrets: [secret('blog')] }),
      () =>
        api.packs.push({ ...draft, changes: changesOf(check('shop')), secrets: [secret('blog')] }),
      () => api.packs.setSecret(secret('blog')),
      () => api.packs.removeSecret(key),
      () => api.packs.edit({ scope, edit: { does: 'delete', pack: 'blog' } }),
      () => api.packs.edit({ scope, edit: { does: 'copy', pack: 'shop', name: 'copy' } }),
      () => api.packs.parameters({ scope, pack: 'blog' }),
      () => api.packs.inherited({ scope: 'zone:default', pack: 'blog' }),
      () => api.packs.createService({ name: 'web', port: 80 }),
      () => api.monitors.save({ name: 'site', definition: site }),
      () =>
        api.monitors.save({
          name: 'site',
          definition: { ...site, bearer: `\${KEY}` },
          secrets: { KEY: 'a' },
        }),
      () => api.monitors.import({ text: 'https://shop.test/' }),
    ])
      await expect(call(), String(call)).rejects.toThrow(LIMITED);
    expect(await rig.revision()).toBe(base);
    expect((await sql('SELECT FROM "Secret"')).rows).toEqual([]);
  });

  test.each([
    ['files', () => push(blog, pack('blog', 2), WAVES)],
    [
      'secrets',
      () => blog.run('packs', 'secrets', 'set', 'blog', 'key', '--file', fileWith('a'), ...WAVES),
    ],
  ])('cannot control a rollout of the %s of other packs', async (_, start) => {
    await setPolicy({ isFrozen: true });
    expect(await start()).toMatchObject(ok);
    for (const words of [['pause'], ['finish'], ['edit', '--hold', '5s'], ['abort', ...REASON]])
      expect(await shop.run('packs', 'rollout', ...words)).toMatchObject(
        refused(`${LIMITED} blog`),
      );
  });

  test('is refused during a rollout of other packs, unless it waits', async () => {
    await setPolicy({ needsApproval: true });
    await push(blog, pack('blog', 2), WAVES);
    expect(await push(shop, pack('shop', 2), WAVES)).toMatchObject(
      refused('other packs: blog. Try again when it has ended, or add --wait'),
    );
  });

  test('keeps a check that it pushed beside a rollout which is then aborted', async () => {
    await setPolicy({ needsApproval: true });
    await push(blog, pack('blog', 2), WAVES);
    await setPolicy({});
    expect(await push(shop, { ...pack('shop'), ...check('shop') })).toMatchObject(ok);
    await blog.run('packs', 'rollout', 'abort', ...REASON);
    expect(await push(shop, { ...pack('shop'), ...check('shop', 3) })).toMatchObject(ok);
    expect(await push(blog, pack('blog', 3))).toMatchObject(ok);
  });
});

describe.each([
  { name: 'its own approval', flags: ['--require-approval'], policy: {}, text: 'require approval' },
  {
    name: "the policy's approval",
    flags: [],
    policy: { needsApproval: true },
    text: 'require approval',
  },
  { name: 'a freeze', flags: [], policy: { isFrozen: true }, text: 'frozen by' },
])('a token cannot bypass $name', ({ flags, policy, text }) => {
  let api: Awaited<ReturnType<Pipeline['api']>>;
  let base: number;

  beforeEach(async () => {
    await pushAs(owner, pack('shop'));
    await pushAs(owner, pack('shop', 2), { secrets: [secret('shop')] });
    base = await rig.revision();
    await setPolicy(policy);
    api = await (await pipeline([...DEPLOY, ...EVERYTHING], flags)).api();
  });

  test('with a push, a rollback or a secret without waves', async () => {
    const draft = { scope, base, reason: 'Test', changes: [] };
    const { value: _, ...key } = secret('shop');
    const site = { type: 'http', target: 'https://shop.test/', bearer: `\${KEY}` } as const;
    for (const call of [
      () => api.packs.push({ ...draft, changes: changesOf(pack('shop', 3)) }),
      () => api.packs.push({ ...draft, changes: changesOf(check('shop')) }),
      () => api.packs.push({ ...draft, stagedSecrets: [secret('shop', 'new')] }),
      () =>
        api.packs.push({
          ...draft,
          changes: changesOf(check('shop')),
          rollout,
          secrets: [secret('shop', 'new')],
        }),
      () => api.packs.restore({ scope, base, revision: base - 1, reason: 'Test' }),
      () => api.packs.setSecret(secret('shop', 'new')),
      () => api.packs.removeSecret(key),
      () => api.monitors.save({ name: 'site', definition: site, secrets: { KEY: 'a' } }),
    ])
      await expect(call(), String(call)).rejects.toThrow(text);
    expect(await rig.revision()).toBe(base);
  });

  test('with an edit beside a rollout, or by finishing it', async () => {
    const { revision } = await api.packs.restore({
      scope,
      base,
      revision: base - 1,
      reason: 'Test',
      rollout,
    });
    await expect(
      api.packs.push({ scope, base: revision, reason: 'Test', changes: changesOf(check('shop')) }),
    ).rejects.toThrow(text);
    await expect(api.rollouts.finish({ scope })).rejects.toThrow(/must approve|frozen by/);
    expect(await newest()).toMatchObject({ revision, wave: 0 });
  });

  test('with a form', async () => {
    const { pending } = await api.packs.createService({ name: 'web', port: 80 });
    expect(pending).toMatch(/must approve|frozen by/);
    expect(await newest()).toMatchObject({ base, wave: 0 });
  });
});

describe('the approval that a token requires', () => {
  let guarded: Pipeline;
  let revision: number;

  beforeEach(async () => {
    guarded = await pipeline([...DEPLOY, ...EVERYTHING], ['--require-approval']);
    await guarded.run(
      'packs',
      'push',
      rig.folder({ 'shop/pack.yaml': pack('shop')['shop/pack.yaml'] ?? '' }),
      ...WAVES,
    );
    revision = await rig.revision();
  });

  test('comes from neither its owner nor any token', async () => {
    const tokens = [guarded, await pipeline(EVERYTHING), await pipeline(EVERYTHING, [], colleague)];
    for (const api of [
      rig.server.as(owner),
      ...(await Promise.all(tokens.map((each) => each.api()))),
    ])
      await expect(api.rollouts.approve({ scope, revision })).rejects.toThrow(/cannot approve/);
    expect(await newest()).toMatchObject({ state: 'waiting' });
    await rig.server.as(colleague).rollouts.approve({ scope, revision });
    await vi.waitFor(async () => expect((await newest())?.state).not.toBe('waiting'));
  });

  test('binds the token and its owner to the approved waves', async () => {
    await setPolicy({ isFrozen: true });
    await rig.server.as(colleague).rollouts.approve({ scope, revision });
    for (const api of [rig.server.as(owner), await guarded.api()]) {
      await expect(api.rollouts.finish({ scope })).rejects.toThrow('Only another user');
      await expect(api.rollouts.edit({ scope, plan: rollout })).rejects.toThrow(
        'Only another user',
      );
    }
    await rig.server.as(colleague).rollouts.edit({ scope, plan: rollout });
  });

  test('is still needed after an edit beside the rollout', async () => {
    await pushAs(owner, { 'other/pack.yaml': 'name: other\nversion: 1.0.0\nsummary: Other.\n' });
    const seen = { scope, revision: await rig.revision() };
    await expect(
      (await (await pipeline(EVERYTHING, [], colleague)).api()).rollouts.approve(seen),
    ).rejects.toThrow('cannot approve');
    expect(await newest()).toMatchObject({ revision: seen.revision, state: 'waiting' });
  });
});

test('a token without the new scopes and limits still rolls back during a freeze', async () => {
  await pushAs(owner, { 'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop.\n' });
  await setPolicy({ isFrozen: true });
  const { run } = await pipeline(['packs:read', 'packs:write']);
  expect(await run('packs', 'rollback', '0', ...REASON)).toMatchObject(ok);
});

test('the migration keeps existing tokens, revisions and rollouts without limits', async () => {
  const { run } = await pipeline(['packs:read', 'packs:write', 'rollouts:read', 'rollouts:write']);
  const folder = rig.folder({ 'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop.\n' });
  await setPolicy({ needsApproval: true });
  await run('packs', 'push', folder, ...WAVES);
  const migration = readFileSync('prisma/migrations/0137_deploy_tokens/migration.sql', 'utf8');
  await rig.server.database.transaction(async (old) => {
    await old.query('ALTER TABLE "ApiToken" DROP packs, DROP "needsApproval"');
    await old.query('ALTER TABLE "PackRevision" DROP "packSources"');
    await old.query('ALTER TABLE "PackRollout" DROP "tokenId", DROP "needsApproval"');
    for (const statement of migration.trim().split('\n\n')) await old.query(statement);
  });
  await setPolicy({});
  expect((await rig.api.tokens.list({ all: true }))[0]).toMatchObject({
    packs: [],
    needsApproval: false,
  });
  expect(await run('packs', 'rollout', 'abort', ...REASON)).toMatchObject(ok);
  expect(await run('packs', 'push', folder, ...REASON)).toMatchObject(ok);
});

describe('--secret-file', () => {
  const push = (...flags: string[]) =>
    rig.run('packs', 'push', rig.folder(pack('shop')), ...REASON, ...flags);

  test.each([
    ['hunter2', 'Use PACK.NAME=FILE'],
    ['key=hunter2', 'Use PACK.NAME=FILE'],
    ['shop.key=', 'Use PACK.NAME=FILE'],
    ['shop.key=hunter2', 'needs a path, not the value'],
    ['shop.key=/dev/null', 'is empty'],
  ])('refuses %s without quoting a value', async (entry, text) => {
    const result = await push('--secret-file', entry);
    expect(result).toMatchObject(refused(text));
    expect(result.stderr).not.toContain('hunter2');
  });

  test('deploys nothing for an unknown or repeated secret, or in a zone', async () => {
    const flags = (name: string) => ['--secret-file', `${name}=${fileWith('a')}`];
    expect(await push(...flags('shop.kye'))).toMatchObject(refused('expected key'));
    expect(await push(...flags('shop.key'), ...flags('shop.key'))).toMatchObject(refused('twice'));
    expect(await push(...flags('shop.key'), '--scope', 'zone:default')).toMatchObject(
      refused('needs the scope global'),
    );
    expect(await rig.texts()).toEqual({});
  });

  test('binds an unchanged value to the new path of its rule', async () => {
    const flags = ['--secret-file', `shop.key=${fileWith('a')}`];
    await push(...flags);
    const moved = JSON.parse(JSON.stringify(pack('shop')).replace('shop.conf', 'new.conf'));
    await rig.run('packs', 'push', rig.folder(moved), ...REASON, ...flags);
    expect(await rig.api.packs.secrets({})).toMatchObject([{ destinations: ['/etc/new.conf'] }]);
  });
});
