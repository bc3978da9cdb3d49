// Covers: agent/cluster/gossip, agent/cluster/transport
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, inject, test } from 'vitest';
import { GossipHosts } from '../lab/support/gossip-hosts';
import { lacksSwitch } from '../lab/support/switch';

const HOSTS = 4;
const KEY = 1;

describe.skipIf(lacksSwitch() !== undefined)('agents on a network', () => {
  let folder: string;
  let lab: GossipHosts;

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'obg-'));
    const program = join(inject('agentDirectory'), 'opsbro.mjs');
    lab = await GossipHosts.open({
      name: 'obg',
      prefix: '10.78',
      hosts: HOSTS,
      program,
      folder,
      hasPacks: false,
    });
    for (const host of lab.hosts) host.setKey(KEY);
  });
  afterEach(async () => {
    await lab[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  });

  const viewOf = (port: number) => lab.at(port).view();

  async function startAll(count: number): Promise<void> {
    await lab.at(0).start();
    for (let port = 1; port < count; port++) {
      await lab.at(port).start('--gossip-seeds', lab.at(0).address);
    }
    const all = Object.fromEntries(
      Array.from({ length: count }, (_, port) => [`host-${port}`, 'alive']),
    );
    for (let port = 0; port < count; port++) {
      await expect.poll(() => viewOf(port)).toEqual(all);
    }
  }

  test('discover each other without seeds', async () => {
    for (const port of [0, 1, 2]) await lab.at(port).start('--auto-detect');
    const all = { 'host-0': 'alive', 'host-1': 'alive', 'host-2': 'alive' };
    for (const port of [0, 1, 2]) await expect.poll(() => viewOf(port)).toEqual(all);
  });

  test('fall back to multicast when broadcast is blocked, even without a default route', async () => {
    await lab.switch.tell('mute');
    execFileSync('ip', ['-n', lab.at(1).namespace, 'route', 'del', 'default']);
    for (const port of [0, 1]) await lab.at(port).start();
    const { output } = await lab.at(0).run('gossip', 'detect', '--timeout', '10');
    expect(output).toContain('host-1');
  });

  test('"gossip detect" joins only with --auto-join and exits with 2 if it finds no peers', async () => {
    const detect = (...words: string[]) =>
      lab.at(2).run('gossip', 'detect', '--timeout', '10', ...words);
    await lab.at(2).start();
    expect(await detect('--auto-join')).toMatchObject({
      code: 2,
      output: expect.stringContaining('No agent responded'),
    });
    await startAll(2);
    expect(await detect()).toMatchObject({ code: 0, output: expect.stringContaining('host-0') });
    expect(await viewOf(2)).toEqual({ 'host-2': 'alive' });
    expect(await detect('--auto-join')).toMatchObject({
      code: 0,
      output: expect.stringMatching(/^Joining host-[01] at 10\.78\.[\d.]+:6768: OK/m),
    });
    const all = { 'host-0': 'alive', 'host-1': 'alive', 'host-2': 'alive' };
    for (const port of [0, 1, 2]) await expect.poll(() => viewOf(port)).toEqual(all);
  });

  test('two mutually unreachable agents are not suspected while a third reaches both', async () => {
    await startAll(3);
    await lab.switch.tell('cut 0 1');
    await sleep(40_000);
    for (const port of [0, 1, 2]) {
      const changes = (await lab.at(port).client.memberHistory()).map(({ change }) => change);
      expect(changes).not.toContain('suspected');
      expect(changes).not.toContain('died');
    }
  });

  test('both sides of a partition mark each other dead and merge when it heals', async () => {
    await startAll(4);
    await lab.switch.tell('part 0,1|2,3');
    await expect
      .poll(() => viewOf(0))
      .toEqual({ 'host-0': 'alive', 'host-1': 'alive', 'host-2': 'dead', 'host-3': 'dead' });
    await expect
      .poll(() => viewOf(3))
      .toEqual({ 'host-0': 'dead', 'host-1': 'dead', 'host-2': 'alive', 'host-3': 'alive' });
    await lab.switch.tell('heal');
    for (const port of [0, 1, 2, 3]) {
      await expect
        .poll(async () => Object.values(await viewOf(port)))
        .toEqual(['alive', 'alive', 'alive', 'alive']);
    }
  });

  test('rejoin from stored peers after a full outage', async () => {
    await startAll(3);
    // Peers are persisted every few seconds.
    await sleep(15_000);
    for (const port of [0, 1, 2]) await lab.at(port).kill('SIGKILL');
    for (const port of [2, 1, 0]) await lab.at(port).start();
    for (const port of [0, 1, 2]) {
      await expect
        .poll(async () => Object.values(await viewOf(port)))
        .toEqual(['alive', 'alive', 'alive']);
    }
  });
});
