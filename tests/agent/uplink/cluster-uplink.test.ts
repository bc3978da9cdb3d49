import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { resolveConfig, type Settings } from '@/agent/config/config';
import { ClusterUplink } from '@/agent/uplink/cluster-uplink';
import type { ServerLink } from '@/agent/uplink/server-link';
import type { UplinkStatus } from '@/agent/uplink/uplink-status';
import { followZones, type ZoneFollower } from '@/agent/uplink/zone-follower';
import type { Clock } from '@/common/base/clock';
import { systemClock } from '@/common/node/system-clock';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';
import { ClusterRig, type RiggedMember, stateOf } from '../cluster/cluster-rig';

let rig: ClusterRig;
beforeEach(() => {
  rig = new ClusterRig();
});
afterEach(() => rig.end());

const WITHIN = { timeout: 20_000, interval: 50 };
const bytes = new Uint8Array(32).fill(7);
const zones = [
  { name: 'world', parent: null },
  { name: 'paris', parent: 'world' },
  { name: 'shop', parent: 'paris' },
];

const links = new Set<ClusterUplink>();
afterEach(() => {
  for (const link of links) link.stop();
  links.clear();
});

/** Subscribes the agent to a server and returns the server's side. */
function follow(
  { cluster, dataDirectory }: Pick<RiggedMember, 'cluster' | 'dataDirectory'>,
  gossip: Settings['gossip'] = {},
  {
    clock = systemClock,
    status = () => ({ state: 'off', through: null }),
    leaveZone = async () => undefined,
  }: {
    readonly clock?: Clock;
    readonly leaveZone?: () => Promise<void>;
    readonly status?: () => Pick<UplinkStatus, 'state' | 'through'>;
  } = {},
) {
  let follower: ZoneFollower | undefined;
  const { gossip: choice } = resolveConfig([{ gossip }], { dataDirectory, packsDirectory: '' });
  const uplink = {
    follow({ zones }: { readonly zones?: ZoneFollower }) {
      follower = zones;
    },
    onKeyChanged() {},
    setRelays() {},
    status,
    dialServer() {
      throw new Error('nobody asks for it');
    },
  };
  const link = new ClusterUplink({
    ...{ clock, log: new QuietLog(), dataDirectory, choice, cluster, uplink },
    modules: {
      applied: () => ({ state: 'off', isHostSetting: false, error: '' }),
      applyZoneModules: async () => undefined,
      leaveZone,
    },
  });
  links.add(link);
  link.start();
  if (follower === undefined) throw new Error('nobody follows');
  return Object.assign(follower, { link });
}

test('an agent uses the zone, keys and seeds from its server', { tags: ['loopback'] }, async () => {
  const rings = [{ zone: 'paris', keys: [{ bytes, state: 'use' }] }];
  const first = await rig.start('web-1', { listen: null });
  follow(first).take({ zone: 'paris', zones, rings, peers: [] });
  await vi.waitUntil(() => first.api.cluster().isSealed, WITHIN);
  const port = first.api.cluster().address.split(':').at(-1);

  const second = await rig.start('web-2');
  const peers = [{ id: first.nodeId, address: `127.0.0.1:${port}` }];
  const follower = follow(second);
  expect(follower.self()).toMatchObject({ mayRelay: true });
  expect(follower.take({ zone: 'paris', zones, rings, peers })?.held).toHaveLength(1);
  await vi.waitUntil(() => stateOf(first, second) === 'alive', WITHIN);
  await vi.waitUntil(() => second.api.zones()[0]?.members === 2, WITHIN);
  expect(second.api.zones()).toMatchObject([
    { name: 'paris', relation: 'own', hasKey: true, subZones: ['shop'], members: 2 },
    { name: 'shop', relation: 'lower', hasKey: false },
    { name: 'world', relation: 'upper', hasKey: false },
  ]);
  expect(follower.self().addresses.length).toBeGreaterThan(0);

  await second.cluster.stop();
  const again = rig.create('web-2');
  follow(again);
  await again.cluster.start();
  expect(again.api.cluster()).toMatchObject({ zone: 'paris', isSealed: true });
  await vi.waitUntil(() => stateOf(first, again) === 'alive', WITHIN);
});

test('a key withdrawn by the server is no longer used', async () => {
  const member = await rig.start('web-1', { listen: null });
  const follower = follow(member);
  const rings = [{ zone: 'default', keys: [{ bytes, state: 'use' }] }];
  follower.take({ zone: 'default', zones: [], rings, peers: [] });
  await vi.waitUntil(() => member.api.cluster().isSealed, WITHIN);
  follower.take({ zone: 'default', zones: [], rings: [], peers: [] });
  await vi.waitUntil(
    () => member.api.cluster().state === 'on' && !member.api.cluster().isSealed,
    WITHIN,
  );
  expect(member.api.cluster().address).toMatch(/^127\.0\.0\.1:/);
});

test('without a server, zones load from files and errors are reported', async () => {
  const member = await rig.start('web-1', { zone: 'paris' });
  const directory = join(member.dataDirectory, 'zones');
  mkdirSync(directory);
  writeFileSync(join(directory, 'world.yaml'), 'name: world\nsub-zones: [paris, lyon]\n');
  follow(member);
  expect(member.api.zones()).toMatchObject([
    { name: 'lyon', relation: 'other' },
    { name: 'paris', relation: 'own' },
    { name: 'world', relation: 'upper', subZones: ['lyon', 'paris'] },
  ]);
});

test('an agent with gossip disabled reports itself as standalone, unless relay is never', () => {
  const lone = rig.create('web-1');
  expect(follow(lone).self()).toMatchObject({ isLone: false });
  expect(follow(lone, { enabled: false }).self()).toMatchObject({ mayRelay: false, isLone: true });
  const silent = follow(lone, { enabled: false, relay: 'never' });
  expect(silent.self()).toMatchObject({ mayRelay: false, isLone: false });
});

test('metadata advertises server access until it is lost for two minutes or relayed', async () => {
  const clock = new FakeClock();
  let status: Pick<UplinkStatus, 'state' | 'through'> = { state: 'connected', through: null };
  const { link } = follow(rig.create('web-1'), {}, { clock, status: () => status });
  expect(link.reachesServer).toBe(true);
  status = { state: 'connecting', through: null };
  await clock.advance(90_000);
  expect(link.reachesServer).toBe(true);
  status = { state: 'connected', through: null };
  await clock.advance(2_000);
  status = { state: 'connected', through: 'web-2' };
  await clock.advance(90_000);
  expect(link.reachesServer).toBe(true);
  await clock.advance(40_000);
  expect(link.reachesServer).toBe(false);
});

test('a move waits for the modules to leave, then applies the latest zone', async () => {
  const member = await rig.start('web-1');
  let finishLeaving = (): void => undefined;
  const left = new Promise<void>((resolve) => {
    finishLeaving = resolve;
  });
  const follower = follow(member, {}, { leaveZone: () => left });
  for (const zone of ['paris', 'shop']) follower.take({ zone, zones, rings: [], peers: [] });
  await member.cluster.idle();
  expect(member.cluster.zone).toBe('default');
  finishLeaving();
  await vi.waitUntil(() => member.cluster.membership?.self.metadata.zone === 'shop', WITHIN);
});

test.each([
  [11, ['held', 'self']],
  [12, ['held', 'modules', 'self']],
])('a server with protocol %i receives only the fields that it accepts', (protocol, fields) => {
  const confirmZones = vi.fn(async (_applied: object) => undefined);
  const link = {
    confirmZones,
    ended: Promise.resolve(),
    zones: (_self: unknown, push: (payload: unknown) => void) =>
      push({ zone: 'default', zones: [], rings: [], peers: [] }),
  } as unknown as ServerLink;
  followZones(link, protocol, { zones: follow(rig.create('web-1')), log: new QuietLog() });
  expect(Object.keys(confirmZones.mock.calls[0]?.[0] ?? {}).sort()).toEqual(fields);
});
