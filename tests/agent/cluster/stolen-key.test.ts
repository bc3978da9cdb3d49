// @module-tag loopback
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { senderIdOf } from '@/agent/cluster/gossip/codec/id-bytes';
import {
  deriveKey,
  encryptFrame,
  type FrameHead,
  type Purpose,
} from '@/agent/cluster/transport/frame';
import { parseKeyFile, writeKeyFile, type ZoneKeys } from '@/agent/cluster/transport/key-file';
import { Keyring } from '@/agent/cluster/transport/keyring';
import { recordBytes } from '@/agent/cluster/transport/record-reader';
import { parseSocketAddress } from '@/agent/cluster/transport/socket-address';
import { makeZoneKeyText } from '@/agent/cluster/transport/zone-key';
import { ClusterRig, type RiggedMember, stateOf } from './cluster-rig';

const WITHIN = { timeout: 20_000, interval: 50 };
const ZONE = 'default';

type Forgery = (epochMs: number) => Pick<FrameHead, 'epochMs' | 'counter'>;

const LATER_RUN: Forgery = () => ({ epochMs: 2 ** 48 - 1, counter: 0 });
const LAST_COUNTER: Forgery = (epochMs) => ({ epochMs, counter: Number.MAX_SAFE_INTEGER });

let rig: ClusterRig;
let keys: ZoneKeys;

beforeEach(() => {
  rig = new ClusterRig();
  keys = parseKeyFile(makeZoneKeyText(), ZONE, 'here');
});
afterEach(() => rig.end());

async function startAll(...names: string[]): Promise<RiggedMember[]> {
  const members: RiggedMember[] = [];
  for (const name of names) {
    const member = rig.create(name, { seeds: members.map(addressOf) });
    writeKeyFile(member.dataDirectory, ZONE, keys);
    await member.cluster.start();
    members.push(member);
  }
  const isKnown = (of: RiggedMember) => members.every((who) => stateOf(who, of) === 'alive');
  await vi.waitUntil(() => members.every(isKnown), WITHIN);
  return members;
}

function addressOf({ api }: RiggedMember): string {
  return api.cluster().address;
}

function wireOf({ cluster: { wire } }: RiggedMember) {
  if (wire === undefined) throw new Error('it does not gossip');
  return wire;
}

/**
 * Forges a datagram and a request from a member, so that the receiver treats genuine ones as stale.
 */
async function deafen(to: RiggedMember, as: RiggedMember, forgery: Forgery): Promise<void> {
  const key = new Keyring(keys.entries).used(ZONE);
  const place = parseSocketAddress(addressOf(to));
  if (key === undefined || place === undefined) throw new Error('no key, or no address');
  const head = { keyId: key.id, seal: senderIdOf(as.nodeId), ...forgery(wireOf(as).epoch.valueMs) };
  const frame = (purpose: Purpose) =>
    encryptFrame(deriveKey(key, purpose, head), head, Buffer.of(9));
  const socket = createSocket('udp4');
  await new Promise((resolve) => socket.send(frame('datagram'), place.port, place.host, resolve));
  socket.close();
  await once(
    connect(place)
      .end(recordBytes(frame('stream')))
      .resume(),
    'close',
  );
}

async function cutOff(victim: RiggedMember, others: RiggedMember[], forgery: Forgery) {
  for (const other of others) {
    await deafen(other, victim, forgery);
    await deafen(victim, other, forgery);
  }
}

/** The result of the next new probe that no broadcast about the member interrupts. */
async function probe(by: RiggedMember, of: RiggedMember) {
  await by.api.pingMember(of.nodeId);
  return vi.waitUntil(async () => {
    const answer = await by.api.pingMember(of.nodeId);
    return answer.answered !== null && answer;
  }, WITHIN);
}

test.each([
  ['a later run', LATER_RUN],
  ['the last counter', LAST_COUNTER],
])('forging %s of a member causes no suspicion', async (_, forgery) => {
  const [victim, ...others] = await startAll('web-1', 'web-2', 'web-3');
  if (victim === undefined) throw new Error('nobody started');
  await cutOff(victim, others, forgery);
  for (const other of others) {
    expect(await probe(other, victim)).toMatchObject({ answered: true });
    expect(await probe(victim, other)).toMatchObject({ answered: true });
  }
  for (const { api } of [victim, ...others]) {
    expect(api.memberHistory().map(({ change }) => change)).not.toContain('suspected');
  }
});

test('a suspected member isolated by a stolen key still responds to direct probes', async () => {
  const [victim, honest, ...thieves] = await startAll('web-1', 'web-2', 'thief-1', 'thief-2');
  if (victim === undefined || honest === undefined) throw new Error('nobody started');
  await cutOff(victim, [honest, ...thieves], LATER_RUN);
  const { incarnation } = honest.api.member(victim.nodeId).metadata;
  for (const { keys, transport } of thieves.map(wireOf)) {
    const report = {
      ...{ subject: victim.nodeId, incarnation, accuser: keys.id, atMs: Date.now() },
      ...{ failure: 'refused' as const, helpers: [] },
    };
    const unsigned = { kind: 'accused', report } as const;
    const news = [{ ...unsigned, signature: keys.sign(unsigned) }];
    transport.send(addressOf(honest), { kind: 'broadcasts', broadcasts: news });
  }
  const changes = () => honest.api.memberHistory().map(({ change }) => change);
  await vi.waitUntil(() => changes().includes('refuted'), WITHIN);
  expect(changes()).not.toContain('died');
});
