// Covers: agent/cluster/raft
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { stringify } from 'yaml';
import { type GossipHost, GossipHosts } from '../lab/support/gossip-hosts';
import { lacksSwitch } from '../lab/support/switch';
import { run } from './support/run';

const LASTING = { timeout: 90_000, interval: 250 };

describe.skipIf(lacksSwitch() !== undefined)('five hosts without a server', () => {
  let folder: string;
  let lab: GossipHosts;
  let program: string;
  const at = (name: string) => join(folder, name);
  const start = (host: GossipHost) =>
    host.start('--packs', at('packs'), '--gossip-seeds', lab.at(0).address);
  /** `ip netns exec` with the agent's command line, for the commands that end in `-- COMMAND`. */
  const on = (host: GossipHost, ...words: string[]) =>
    run('ip', [
      'netns',
      'exec',
      host.namespace,
      'env',
      `OPSBRO_DATA=${at(host.name)}`,
      process.execPath,
      program,
      ...words,
    ]);
  const lines = (name: string) => readFileSync(at(name), 'utf8').split('\n').filter(Boolean);

  async function leader(): Promise<GossipHost> {
    const name = async () => (await lab.at(0).client.modules.raft()).leader?.name;
    let found: GossipHost | undefined;
    await expect
      .poll(async () => {
        const current = await name();
        found = lab.hosts.find((host) => host.name === current);
        return found;
      }, LASTING)
      .toBeDefined();
    return found as GossipHost;
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'obc-'));
    program = join(inject('agentDirectory'), 'opsbro.mjs');
    lab = await GossipHosts.open({ name: 'obc', prefix: '10.83', hosts: 5, program, folder });
    for (const kind of ['checks', 'roles'])
      mkdirSync(at(`packs/site/${kind}`), { recursive: true });
    for (const [path, text] of Object.entries({
      'packs/site/pack.yaml': 'name: site\nversion: 1.0.0\nsummary: A site.\n',
      'packs/site/checks/up.yaml': 'summary: Up.\ncritical_if: "False"\ninterval: 1s\n',
      'packs/site/roles/shop.yaml': `summary: Shop.\nhealthy_if: "{{checks.site.up.state}} == 'ok'"\n`,
      // A second holder would find the directory of the first.
      restart: `mkdir ${at('held')} || exit 9\necho "$1" >> ${at('restarts')}\nsleep 0.3\nrmdir ${at('held')}\n`,
      hold: `while :; do echo "$OPSBRO_LOCK_TOKEN" >> ${at('writes')}; sleep 0.05; done\n`,
      writes: '',
    })) {
      writeFileSync(at(path), text);
    }
    for (const host of lab.hosts) {
      host.setKey(1);
      await host.run('zone', 'key', 'master', '--master-key', at('master.key'));
      const exec = { allow: [`sh ${at('restart')} *`] };
      host.write(
        'agent.yaml',
        stringify({ exec, dns: { enabled: true }, raft: { enabled: true } }),
      );
      await start(host);
    }
  });
  afterAll(async () => {
    await lab?.[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  });

  test('resolve a role, restart it under a lock, and never have two holders', {
    timeout: 400_000,
  }, async () => {
    const resolve = async (host: GossipHost) => {
      const dig = ['dig', '@127.0.0.1', '-p', '6766', '+short', 'site.shop.role.opsbro'];
      const { output } = await run('ip', ['netns', 'exec', host.namespace, ...dig]);
      return output.split('\n').filter(Boolean).sort();
    };
    for (const host of lab.hosts) {
      await expect
        .poll(() => resolve(host), LASTING)
        .toEqual(lab.hosts.map(({ address }) => address));
    }
    await lab.at(0).client.modules.bootstrapRaft(lab.hosts.map(({ name }) => name));

    // Two operators restart the role at once. The lock orders them, and batches order the hosts.
    const rollOut = (host: GossipHost) =>
      on(
        ...([host, 'lock', 'shop', '--ttl', '60', '--', process.execPath, program] as const),
        ...['exec', 'role::site.shop', '--master-key', at('master.key'), '--batch', '1'],
        ...['--', 'sh', at('restart'), host.name],
      );
    expect(await Promise.all([lab.at(1), lab.at(2)].map(rollOut))).toMatchObject([
      { code: 0 },
      { code: 0 },
    ]);
    expect(lines('restarts').join()).toMatch(/^(host-\d),(\1,){4}(host-\d)(,\3){4}$/);

    // A holder keeps its lock while the leader dies.
    const first = await leader();
    const [holder, waiter] = lab.hosts.filter((host) => host !== first) as [GossipHost, GossipHost];
    const holding = on(holder, 'lock', 'job', '--ttl', '20', '--', 'sh', at('hold'));
    await expect.poll(() => lines('writes').length, LASTING).toBeGreaterThan(0);
    const write = `echo "$OPSBRO_LOCK_TOKEN" >> ${at('writes')}; sleep 1`;
    const waiting = on(waiter, 'lock', 'job', '--ttl', '60', write);
    await first.kill('SIGKILL');
    await expect
      .poll(async () => (await waiter.client.modules.raft()).leader?.name ?? first.name, LASTING)
      .not.toBe(first.name);
    expect((await waiter.client.modules.raft()).locks).toMatchObject([
      { token: Number(lines('writes')[0]) },
    ]);
    await expect.poll(() => resolve(waiter), LASTING).not.toContain(first.address);

    // A holder that is cut off is stopped before the majority grants the lock again.
    const others = [0, 1, 2, 3, 4].filter((port) => lab.at(port) !== holder);
    await lab.switch.tell(`part ${others}|${lab.hosts.indexOf(holder)}`);
    expect(await holding).toMatchObject({ code: 75 });
    expect(await waiting).toMatchObject({ code: 0 });
    const tokens = lines('writes').map(Number);
    expect(new Set(tokens).size).toBe(2);
    expect(tokens).toEqual(tokens.toSorted((one, other) => one - other));
    expect(await on(holder, 'lock', 'job', '--timeout', '0', 'true')).toMatchObject({ code: 75 });

    await lab.switch.tell('heal');
    await start(first);
    await expect
      .poll(() => holder.client.modules.raft(), LASTING)
      .toMatchObject({ failureTolerance: 2 });
  });
});
