import { chmodSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { addUser } from '../server/access/auth/browser';
import {
  type CommandResult,
  type ConsoleRig,
  runServerCommandIn,
  startConsoleRig,
  writeTexts,
} from '../support/console-rig';
import { runDirectory } from '../support/leaks/temporary-directory';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 100_000, interval: 200 };
const NODES = ['one', 'two'];
const WAVES = ['--reason', 'Release', '--waves', '1, all', '--hold', '1s', '--wait'];

type Run = (...words: string[]) => Promise<CommandResult>;

describe.runIf(process.getuid?.() === 0)('a host with only a token', { timeout: 300_000 }, () => {
  let rig: ConsoleRig;
  let fleet: SmallFleet;
  let out: string;
  let folder: string;
  let email: string;
  let pipeline: Run;

  const contents = (): string[] => NODES.map((name) => readFileSync(join(out, name), 'utf8'));
  const both = (text: string): string[] => NODES.map(() => text);
  const fileWith = (value: string): string => join(rig.folder({ value }), 'value');
  const password = (value: string) => ['--secret-file', `shop.password=${fileWith(value)}`];

  async function withToken(...flags: string[]): Promise<Run> {
    const { stdout: token } = await rig.run('tokens', 'create', 'ci', '--user', email, ...flags);
    const host = { data: rig.folder(), remote: { url: rig.server.url, token } };
    return (...words) => runServerCommandIn(host, words);
  }

  function setVersion(version: number): void {
    const parameters = {
      version: { type: 'string', default: `v${version}`, help: 'Version.' },
      password: { type: 'string', default: '', secret: true, help: 'Password.' },
    };
    writeTexts(folder, { 'shop/parameters.yaml': JSON.stringify(parameters) });
  }

  async function succeeds(result: Promise<CommandResult>): Promise<string> {
    const { code, stdout, stderr } = await result;
    expect(code, `${stdout}\n${stderr}`).toBe(0);
    return stdout;
  }

  beforeAll(async () => {
    rig = await startConsoleRig();
    fleet = new SmallFleet(rig.server);
    out = mkdtempSync(join(runDirectory(), 'opsbro-out-'));
    // A diff is shown only if every user can reach the file.
    chmodSync(out, 0o755);
    writeFileSync(join(fleet.owner, 'allowlist.yaml'), `enforce: ["*"]\nfiles: [${out}/]\n`);
    for (const name of NODES) (await fleet.join(name)).agent.groups.setConfigured([name]);
    const owner = await addUser(rig.server, 'Owner', 'operator');
    email = owner.email;
    await rig.server.database.query(`UPDATE "User" SET grants = '{enforce}'`);
    pipeline = await withToken('--scope', 'rules:deploy', '--pack', 'shop');
    const rules = NODES.map((name) => ({
      name,
      if: `is_in_group('${name}')`,
      'file-content': {
        file: join(out, name),
        content: '{{parameters.version}} {{parameters.password}}',
      },
    }));
    folder = rig.folder({
      'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop\n',
      'shop/compliance/app.yaml': JSON.stringify({ summary: 'App', mode: 'enforce', rules }),
    });
    setVersion(1);
    await vi.waitFor(async () => {
      const nodes = await rig.api.packs.nodes({ scope: 'global' });
      expect(nodes.map(({ isLive }) => isLive)).toEqual([true, true]);
    }, WAIT);
  }, WAIT.timeout);

  afterAll(async () => {
    await fleet?.[Symbol.asyncDispose]();
    await rig?.[Symbol.asyncDispose]();
  });

  test('previews a rule without changing a host or revealing a private file', async () => {
    writeFileSync(join(out, 'private'), 'private-marker\n', { mode: 0o600 });
    writeFileSync(join(out, 'public'), 'public-marker\n', { mode: 0o644 });
    const rules = ['private', 'public'].map((name) => ({
      name,
      'file-content': { file: join(out, name), content: 'new\n' },
    }));
    const draft = rig.folder({
      'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop\n',
      'shop/compliance/a.yaml': JSON.stringify({ summary: 'A', mode: 'enforce', rules }),
    });
    const review = await withToken('--scope', 'rules:preview');
    const stdout = await succeeds(review('packs', 'preview', draft, '--diff', '--strict'));
    expect(stdout).toContain(`may not read ${join(out, 'private')}`);
    expect(stdout).not.toContain(`write ${join(out, 'private')}`);
    expect(stdout).toContain('-public-marker');
    expect(stdout).not.toContain('private-marker');
    const unrestricted = await succeeds(pipeline('packs', 'preview', draft));
    expect(unrestricted).toContain(`write ${join(out, 'private')}`);
    expect(unrestricted).not.toContain('private-marker');
    expect(readFileSync(join(out, 'public'), 'utf8')).toBe('public-marker\n');
    expect(await rig.revision()).toBe(0);
  });

  test('deploys a pack and its secret to an empty server in one push', async () => {
    await succeeds(pipeline('packs', 'preview', folder, '--diff', '--strict'));
    expect(existsSync(join(out, 'one'))).toBe(false);
    const stdout = await succeeds(
      pipeline('packs', 'push', folder, ...WAVES, ...password('first')),
    );
    expect(stdout).toContain('2 converged');
    expect(contents()).toEqual(both('v1 first'));
  });

  test('adds no revision when the job runs again', async () => {
    const stdout = await succeeds(
      pipeline('packs', 'push', folder, ...WAVES, ...password('first')),
    );
    expect(stdout).toContain('No changes. Revision 1');
    expect(await rig.revision()).toBe(1);
  });

  test('releases a version', async () => {
    setVersion(2);
    const stdout = await succeeds(
      pipeline('packs', 'push', folder, ...WAVES, ...password('first')),
    );
    expect(stdout).toContain('Revision 2 of global, 1 changed');
    expect(contents()).toEqual(both('v2 first'));
  });

  test('rotates the password, and rolls back the release with it', async () => {
    const stdout = await succeeds(
      pipeline('packs', 'push', folder, ...WAVES, ...password('second')),
    );
    expect(stdout).toContain('overwrite secret shop.password for all nodes');
    expect(contents()).toEqual(both('v2 second'));
    await succeeds(pipeline('packs', 'rollback', '1', ...WAVES));
    expect(contents()).toEqual(both('v1 first'));
  });

  test('sets a secret in waves and at once', async () => {
    const set = ['packs', 'secrets', 'set', 'shop', 'password', '--file'];
    await succeeds(pipeline(...set, fileWith('third'), ...WAVES));
    expect(contents()).toEqual(both('v1 third'));
    await succeeds(pipeline(...set, fileWith('fourth')));
    await vi.waitFor(() => expect(contents()).toEqual(both('v1 fourth')), WAIT);
  });

  test('changes no host before the approval that its token requires', async () => {
    const guarded = await withToken(
      '--scope',
      'rules:deploy',
      '--require-approval',
      '--pack',
      'shop',
    );
    const push = ['packs', 'push', folder, ...WAVES, ...password('fifth')];
    expect(await guarded(...push, '--timeout', '6s')).toMatchObject({
      code: 4,
      stderr: expect.stringContaining('A second user must approve it'),
    });
    expect(contents()).toEqual(both('v1 fourth'));
    await succeeds(rig.run('packs', 'rollout', 'approve', String(await rig.revision())));
    await succeeds(guarded(...push));
    expect(contents()).toEqual(both('v2 fifth'));
  });

  test("waits for another repository's rollout, and keeps its pack", async () => {
    const blog = await withToken('--scope', 'rules:deploy', '--require-approval', '--pack', 'blog');
    const other = rig.folder({ 'blog/pack.yaml': 'name: blog\nversion: 1.0.0\nsummary: Blog\n' });
    await succeeds(blog('packs', 'push', other, ...WAVES.slice(0, -1)));
    const revision = await rig.revision();
    setVersion(3);
    const push = ['packs', 'push', folder, ...WAVES];
    const waiting = pipeline(...push);
    expect(await pipeline(...push, '--timeout', '3s')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('Nothing was deployed'),
    });
    await succeeds(rig.run('packs', 'rollout', 'approve', String(revision)));
    await succeeds(waiting);
    expect(contents()).toEqual(both('v3 fifth'));
    expect(Object.keys(await rig.texts())).toContain('blog/pack.yaml');
  });
});
