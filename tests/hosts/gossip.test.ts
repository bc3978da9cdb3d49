// Covers: agent/cluster/gossip, agent/cluster/transport
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  inject,
  onTestFinished,
  test,
} from 'vitest';
import { GossipHosts } from '../lab/support/gossip-hosts';
import { lacksSwitch } from '../lab/support/switch';

const HOSTS = 4;
const KEY = 1;

describe.skipIf(lacksSwitch() !== undefined)('agents on a network', () => {
  let folder: string;
  let lab: GossipHosts;

  async function open(): Promise<void> {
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
  }

  async function close(): Promise<void> {
    await lab[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  }

  const viewOf = (port: number) => lab.at(port).view();

  /** Joins a host to those on the lower ports. */
  async function add(port: number): Promise<void> {
    await lab.at(port).start('--gossip-seeds', lab.at(0).address);
    await expectAlive(port + 1);
  }

  async function expectAlive(count: number): Promise<void> {
    const all = Object.fromEntries(
      Array.from({ length: count }, (_, port) => [`host-${port}`, 'alive']),
    );
    for (let port = 0; port < count; port++) {
      await expect.poll(() => viewOf(port)).toEqual(all);
    }
  }

  describe('that are new', () => {
    beforeEach(open);
    afterEach(close);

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
  });

  // These tests build on each other.
  describe('that form one cluster', () => {
    beforeAll(open);
    afterAll(close);

    test('"gossip detect" joins only with --auto-join and exits with 2 if it finds no peers', async () => {
      const detect = (...words: string[]) =>
        lab.at(2).run('gossip', 'detect', '--timeout', '10', ...words);
      await lab.at(2).start();
      expect(await detect('--auto-join')).toMatchObject({
        code: 2,
        output: expect.stringContaining('No agent responded'),
      });
      await lab.at(0).start();
      await add(1);
      expect(await detect()).toMatchObject({ code: 0, output: expect.stringContaining('host-0') });
      expect(await viewOf(2)).toEqual({ 'host-2': 'alive' });
      expect(await detect('--auto-join')).toMatchObject({
        code: 0,
        output: expect.stringMatching(/^Joining host-[01] at 10\.78\.[\d.]+:6768: OK/m),
      });
      await expectAlive(3);
    });

    test('two mutually unreachable agents are not suspected while a third reaches both', async () => {
      const cutMs = Date.now();
      await lab.switch.tell('cut 0 1');
      onTestFinished(async () => void (await lab.switch.tell('heal')));
      await sleep(40_000);
      for (const port of [0, 1, 2]) {
        const failures = (await lab.at(port).client.memberHistory()).filter(
          ({ atMs, change }) => atMs >= cutMs && (change === 'suspected' || change === 'died'),
        );
        expect(failures).toEqual([]);
      }
    });

    test('rejoin from stored peers after a full outage', async () => {
      // Peers are stored within 30 s, which the previous test has outlasted.
      for (const port of [0, 1, 2]) await lab.at(port).kill('SIGKILL');
      for (const port of [2, 1, 0]) await lab.at(port).start();
      await expectAlive(3);
    });

    test('both sides of a partition mark each other dead and merge when it heals', async () => {
      await add(3);
      await lab.switch.tell('part 0,1|2,3');
      await expect
        .poll(() => viewOf(0))
        .toEqual({ 'host-0': 'alive', 'host-1': 'alive', 'host-2': 'dead', 'host-3': 'dead' });
      await expect
        .poll(() => viewOf(3))
        .toEqual({ 'host-0': 'dead', 'host-1': 'dead', 'host-2': 'alive', 'host-3': 'alive' });
      await lab.switch.tell('heal');
      await expectAlive(4);
    });
  });
});
