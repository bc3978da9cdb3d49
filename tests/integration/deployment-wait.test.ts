import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { type ConsoleRig, startConsoleRig } from '../support/console-rig';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 90_000, interval: 200 };
const scope = 'global';
const directory = mkdtempSync(join(tmpdir(), 'opsbro-wait-'));

let rig: ConsoleRig;
let fleet: SmallFleet;

const nodes = () => rig.api.packs.nodes({ scope });
const roleOf = (name: string, condition: string) =>
  JSON.stringify({ summary: name, group: 'app', name, healthy_if: condition });

function push(files: Record<string, string>, ...flags: string[]) {
  const manifest = { 'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop.\n' };
  return rig.run('packs', 'push', rig.folder({ ...manifest, ...files }), '--reason', 'A', ...flags);
}

beforeAll(async () => {
  chmodSync(directory, 0o755);
  rig = await startConsoleRig();
  fleet = new SmallFleet(rig.server);
  writeFileSync(join(fleet.owner, 'allowlist.yaml'), `enforce: ["*"]\nfiles: [${directory}/]\n`);
  (await fleet.join('app')).agent.groups.setConfigured(['app']);
  await fleet.add('other');
  const live = async () => (await nodes()).map(({ isLive }) => isLive);
  await vi.waitFor(async () => expect(await live()).toEqual([true, true]), WAIT);
}, WAIT.timeout);

afterAll(async () => {
  await fleet?.[Symbol.asyncDispose]();
  await rig?.[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true, force: true });
});

test(
  '--wait outlasts a generator whose service appears after all other nodes have converged',
  async () => {
    const [flag, path] = [join(directory, 'started'), join(directory, 'members')];
    const generator = { summary: 'A', if: "is_in_group('app')", path, template: 'a.tpl' };
    const pushed = push(
      {
        'shop/roles/db.yaml': roleOf('db', `file_exists('${flag}')`),
        'shop/generators/a.yaml': JSON.stringify(generator),
        'shop/generators/templates/a.tpl': "{{ service_members('db') | length }}",
      },
      '--wait',
    );
    const states = async () => (await nodes()).map(({ convergence }) => convergence);
    await expect
      .poll(states, WAIT)
      .toMatchObject([{ state: 'blocked', code: 'dependency' }, { state: 'converged' }]);
    writeFileSync(flag, '');
    expect(await pushed).toMatchObject({ code: 0, stderr: '' });
    expect(readFileSync(path, 'utf8')).toBe('1');
  },
  2 * WAIT.timeout,
);

test(
  'a failing service is shown beside convergence, and fails only a push with --healthy',
  async () => {
    const files = { 'shop/roles/web.yaml': roleOf('web', '1 > 2') };
    expect(await push(files, '--wait')).toMatchObject({ code: 0 });
    await expect
      .poll(async () => (await rig.run('packs', 'nodes')).stdout, WAIT)
      .toMatch(/^app .* converged web failing /m);
    expect(await push(files, '--healthy', '--timeout', '5s')).toMatchObject({
      code: 5,
      stdout: expect.stringContaining('app: converged; web failing'),
    });
    const passing = { 'shop/roles/web.yaml': roleOf('web', '2 > 1') };
    expect(await push(passing, '--healthy')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('Services: 1 passing.'),
    });
  },
  2 * WAIT.timeout,
);

test(
  'a new check that fails stops a script only with --pause-on-new-failure',
  async () => {
    const text = 'summary: New\ncritical_if: 2 > 1\ninterval: 1s\nattempts: 1\n';
    const flags = ['--waves', '1, all', '--wait', '--hold'];
    const paused = await push(
      { 'shop/checks/a.yaml': text },
      ...flags,
      '1h',
      '--pause-on-new-failure',
    );
    expect(paused).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('shop.a is critical'),
    });
    expect((await rig.run('packs', 'rollout', 'finish')).stdout).toMatch(/is done: \d of 2 nodes/);

    expect(await push({ 'shop/checks/b.yaml': text }, ...flags, '5s')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Warning: \w+: shop\.b is critical/m),
    });
  },
  2 * WAIT.timeout,
);
