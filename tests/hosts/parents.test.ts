// Covers: server/monitors/parents
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, inject, onTestFinished, test } from 'vitest';
import { GossipHost } from '../lab/support/gossip-hosts';
import { lacksSwitch } from '../lab/support/switch';
import { AlertReceiver } from '../server/alerting/alert-receiver';
import { startHostsServer } from './support/hosts-server';
import { openNetwork } from './support/network';
import { openRouter } from './support/router';
import { startJoined } from './support/start-joined';

const EVENTUALLY = { timeout: 300_000, interval: 1_000 };
const GROUP_WAIT_MS = 2_000;
const SERVICES = [1, 2, 3, 4, 5].map((number) => `service-${number}`);

test.skipIf(lacksSwitch() !== undefined)(
  'cutting a router in front of two nodes and five monitors sends one notification',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'obp-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    await using network = await openNetwork(173);
    await using router = await openRouter(network);
    await using receiver = await AlertReceiver.start();
    const agents = inject('agentDirectory');
    await using server = await startHostsServer(network.address, agents, 18_173);
    const api = server.admin();

    const [office, ...branch] = [
      { name: 'office', ...(await network.addHost()) },
      { name: 'branch-1', ...(await router.addHost()) },
      { name: 'branch-2', ...(await router.addHost()) },
    ] as const;
    await router.announceTo(office.namespace);
    await api.zones.switchGossip({ name: 'default', isOn: true });
    for (const place of [office, ...branch]) {
      const program = join(agents, 'opsbro.mjs');
      const host = new GossipHost({ ...place, folder, program, hasPacks: false });
      onTestFinished(() => host.kill('SIGKILL'));
      await startJoined(host, server, '');
    }
    const names = async () => (await api.nodes.list({ state: 'live' })).rows.map((one) => one.name);
    await expect.poll(names, EVENTUALLY).toEqual(['branch-1', 'branch-2', 'office']);

    // The children are detected first: the router's own next probe is an hour away.
    const ping = { type: 'ping' as const, nodes: ['office'], timeout: '2s' };
    await api.monitors.save({
      name: 'router',
      definition: { ...ping, title: 'Router', target: router.address, interval: '1h' },
    });
    for (const [at, name] of SERVICES.entries()) {
      const target = branch[at % 2]?.address ?? '';
      const definition = { ...ping, target, interval: '5s', attempts: 1 };
      await api.monitors.save({ name, definition: { ...definition, parents: ['monitor:router'] } });
    }
    await api.parents.set({
      children: ['node:branch-1', 'node:branch-2'],
      parents: ['monitor:router'],
    });
    const states = async () => (await api.monitors.list()).map(({ status }) => status?.state);
    await expect.poll(states, EVENTUALLY).toEqual(Array(6).fill('ok'));

    // The hosts share this machine, so their own checks, such as its load, are not routed.
    const channel = await api.channels.save({
      name: 'ops',
      kind: 'webhook',
      values: { address: receiver.url },
      terms: {},
    });
    await api.routes.save({
      name: 'reachability',
      matcher: { kinds: ['node', 'external'] },
      gatherMs: GROUP_WAIT_MS,
      steps: [{ afterMs: 0, channelIds: [channel.id] }],
    });

    await router.setUp(false);
    const unreachable = async () =>
      [...(await server.nodes()), ...(await api.monitors.list())]
        .filter(({ unreachableBehind }) => unreachableBehind === 'Router')
        .map(({ name }) => name);
    const children = ['branch-1', 'branch-2', ...SERVICES];
    await expect.poll(unreachable, EVENTUALLY).toEqual(children);
    // Outlasts the group wait of a node, in which a needless notification would be sent.
    await sleep(5 * GROUP_WAIT_MS);
    expect(receiver.titles).toEqual([expect.stringMatching(/^problem: Router is down/)]);
    const [incident, ...others] = receiver.messages[0]?.incidents ?? [];
    expect([incident?.unreachable?.names, others]).toEqual([children, []]);
    const id = incident?.id ?? '';
    const { members } = await api.alerts.one({ id });
    expect(members.filter(({ isUnreachable }) => isUnreachable)).toHaveLength(7);

    await router.setUp(true);
    // Saving the monitor ends its hour of waiting.
    await api.monitors.save({
      name: 'router',
      replace: true,
      definition: { ...ping, title: 'Router', target: router.address },
    });
    await expect.poll(async () => (await api.alerts.one({ id })).severity, EVENTUALLY).toBe('ok');
    await expect
      .poll(() => receiver.titles.slice(1), EVENTUALLY)
      .toEqual(['recovery: Router is up again']);
  },
);
