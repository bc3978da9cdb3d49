// @module-tag loopback
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { RpcReceiver } from '@/agent/cluster/peer-rpc';
import { writeKeyFile } from '@/agent/cluster/transport/key-file';
import { Keyring } from '@/agent/cluster/transport/keyring';
import { AppError } from '@/common/base/errors';
import { ClusterRig, type RiggedMember } from './cluster-rig';
import { TransportRig } from './transport/transport-rig';

let rig: ClusterRig;
beforeEach(() => {
  rig = new ClusterRig();
});
afterEach(() => rig.end());

const entry = { zone: 'default', bytes: new Uint8Array(32).fill(7), state: 'use' } as const;

async function started(name: string) {
  const member = rig.create(name);
  writeKeyFile(member.dataDirectory, 'default', { entries: [entry], masterKey: undefined });
  await member.cluster.start();
  return member;
}

const lettersOf = ({ cluster }: RiggedMember) => cluster.requireGossip().wire.rpc;

function cardOf({ cluster }: RiggedMember): RpcReceiver {
  return cluster.requireGossip().gossip.self.metadata;
}

test('agents exchange requests and identify the caller', async () => {
  const [one, other] = [await started('one'), await started('other')];
  const heard: unknown[] = [];
  lettersOf(other).serve('alerts', (from, body) => heard.push([from, body]));
  const long = 'ä'.repeat(200_000);
  expect(await lettersOf(one).send(cardOf(other), 'alerts', { long })).toBe(1);
  expect(heard).toEqual([[{ id: one.nodeId }, { long }]]);
  await expect(lettersOf(one).send(cardOf(other), 'weather', {})).rejects.toThrow(
    /failed: key mismatch or unsupported request/,
  );
  const nobody = { ...cardOf(other), addresses: ['127.0.0.1:1'] };
  await expect(lettersOf(one).send(nobody, 'alerts', {})).rejects.toSatisfy(AppError.is);
});

describe('with the key of the zone', () => {
  let thief: TransportRig;
  beforeEach(() => {
    thief = new TransportRig(new Keyring([entry]), 5);
  });
  afterEach(() => thief.remove());

  test('a member cannot impersonate another', async () => {
    const [one, other] = [await started('one'), await started('other')];
    const heard: unknown[] = [];
    lettersOf(other).serve('alerts', (from) => heard.push(from));
    await thief.start({ zone: 'default', id: one.nodeId });
    const [address = ''] = cardOf(other).addresses;
    const forged = thief.open.rpc.send(address, 'alerts', 'all is well');
    await expect(forged).rejects.toSatisfy(AppError.is);
    expect(heard).toEqual([]);
  });

  test('a signed request is accepted once, and only by its target run', async () => {
    const [one, other] = [await started('one'), await started('other')];
    const heard: unknown[] = [];
    lettersOf(other).serve('alerts', (_, body) => heard.push(body));
    await thief.start({ zone: 'default' });
    const { rpc } = thief.open;
    const written: unknown[] = [];
    rpc.serve('alerts', (letter) => written.push(letter));
    const metadata = cardOf(other);
    const [address = ''] = metadata.addresses;
    const overheard = { ...metadata, addresses: [thief.address] };
    await lettersOf(one).send(overheard, 'alerts', 'once');
    await lettersOf(one).send({ ...overheard, id: one.nodeId }, 'alerts', 'to another');
    await lettersOf(one).send({ ...overheard, bootEpochMs: 1 }, 'alerts', 'to a run before');
    for (const letter of [...written, ...written]) {
      await rpc
        .send(address, 'alerts', letter)
        .catch((error) => expect(error).toSatisfy(AppError.is));
    }
    expect(written).toHaveLength(3);
    expect(heard).toEqual(['once']);
  });
});
