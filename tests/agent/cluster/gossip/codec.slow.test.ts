import { describe, expect, test } from 'vitest';
import {
  broadcastBytes,
  claimBytes,
  signedBytes,
} from '@/agent/cluster/gossip/codec/broadcast-codec';
import { idBytes, idOf, idStartOf, senderIdOf } from '@/agent/cluster/gossip/codec/id-bytes';
import {
  decodePacket,
  encodePacket,
  PACKET_HEAD_BYTES_MAX,
} from '@/agent/cluster/gossip/codec/packet-codec';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
} from '@/agent/cluster/gossip/codec/stream-codec';
import type { Broadcast, Packet } from '@/agent/cluster/gossip/message';
import { seededRandom } from '@/common/base/random';
import { nodeIdOf } from '@/common/node/node-id';
import { GossipSamples } from '../../../support/gossip-samples';
import { mutated } from '../../../support/mutate';

const samples = (seed: number) => new GossipSamples(seededRandom(seed));

const NOTHING = new Uint8Array();
const NEVER = { kind: 'broadcasts', broadcasts: [] } as const;

const isSame = (one: Uint8Array, other: Uint8Array) => Buffer.compare(one, other) === 0;

function comesBack(packet: Packet): boolean {
  const bytes = encodePacket(packet);
  return isSame(encodePacket(decodePacket(bytes) ?? NEVER), bytes);
}

type Alive = Extract<Broadcast, { kind: 'alive' }>;

function aliveOf(some: GossipSamples): Alive {
  for (;;) {
    const broadcast = some.news();
    if (broadcast.kind === 'alive') return broadcast;
  }
}

describe('encoding round trip', () => {
  test('packets of every kind', () => {
    const some = samples(1);
    for (let count = 0; count < 500; count++) {
      const packet = some.packet();
      expect(decodePacket(encodePacket(packet))).toEqual(packet);
    }
  });

  test('requests and responses of every kind', () => {
    const some = samples(2);
    for (let count = 0; count < 500; count++) {
      const request = some.request();
      expect(decodeRequest(encodeRequest(request))).toEqual(request);
      const answer = some.answer();
      expect(decodeResponse(encodeResponse(answer))).toEqual(answer);
    }
  });

  test('IDs, whose first bytes identify the sender', () => {
    const some = samples(3);
    for (let count = 0; count < 1_000; count++) {
      const id = some.id();
      expect(idOf(idBytes(id))).toBe(id);
      expect(idStartOf(senderIdOf(id))).toBe(id.slice(0, 12));
    }
    const id = nodeIdOf(new Uint8Array(32).fill(7));
    expect(senderIdOf(id)).toMatch(/^[0-9a-f]{16}$/);
    expect(idOf(new Uint8Array(17).fill(255))).toBeUndefined();
  });
});

test('a ping takes 22 bytes', () => {
  const ping = { kind: 'ping', sequence: 1, target: samples(4).id(), broadcasts: [] } as const;
  expect(encodePacket(ping)).toHaveLength(22);
});

test("a packet's own fields fit the reserved space", () => {
  const address = `[${'f'.repeat(56)}]:65535`;
  expect(address).toHaveLength(64);
  const target = samples(5).id();
  const packet = {
    kind: 'ping-req',
    sequence: 2 ** 32 - 1,
    target,
    address,
    broadcasts: [],
  } as const;
  expect(encodePacket(packet)).toHaveLength(PACKET_HEAD_BYTES_MAX);
});

describe('a broadcast is forwarded as signed', () => {
  test('its bytes are the same after any number of hops', () => {
    const some = samples(6);
    for (let count = 0; count < 500; count++) {
      const broadcast = some.news();
      const hop = decodePacket(encodePacket({ kind: 'broadcasts', broadcasts: [broadcast] }))
        ?.broadcasts[0];
      if (hop === undefined) throw new Error('not decoded');
      expect(broadcastBytes(hop)).toEqual(broadcastBytes(broadcast));
      expect(signedBytes(hop)).toEqual(claimBytes(broadcast));
    }
  });

  test('metadata fields from a newer agent are preserved but ignored', () => {
    const broadcast = aliveOf(samples(7));
    const claim = claimBytes(broadcast);
    const plain = broadcastBytes(broadcast);
    const claimAt = plain.findIndex((_, at) =>
      claim.every((byte, index) => plain[at + index] === byte),
    );
    const later = Uint8Array.from([1, 2, 3, 4, 5]);
    const length = claim.length + later.length;
    const bytes = Buffer.concat([
      Uint8Array.from([5, 1, (length % 128) + 128, Math.floor(length / 128)]),
      claim,
      later,
      plain.subarray(claimAt + claim.length),
    ]);
    const read = decodePacket(bytes);
    const [known] = read?.broadcasts ?? [];
    if (read === undefined || known === undefined) throw new Error('not decoded');
    expect(known).toEqual(broadcast);
    expect(Buffer.from(encodePacket(read))).toEqual(bytes);
    expect(Buffer.from(signedBytes(known))).toEqual(Buffer.concat([claim, later]));
  });
});

describe('malformed input is rejected', () => {
  test('a truncated message or a trailing byte', () => {
    const bytes = encodePacket({ kind: 'ack', sequence: 7, broadcasts: [aliveOf(samples(8))] });
    expect(decodePacket(bytes)).toBeDefined();
    expect(decodePacket(Buffer.concat([bytes, Buffer.of(0)]))).toBeUndefined();
    // Five bytes are a valid ack without broadcasts.
    for (let length = 6; length < bytes.length; length++) {
      expect(decodePacket(bytes.subarray(0, length))).toBeUndefined();
    }
  });

  test.each([
    ['nothing', []],
    ['an unknown kind', [9]],
    ['a kind of zero', [0, 0, 0, 0, 0]],
    ['news with a length of gigabytes', [5, 1, 0xff, 0xff, 0xff, 0xff, 0x0f]],
    ['a number that goes on and on', [5, 1, ...Array.from({ length: 40 }, () => 0x80)]],
    ['a length in a longer form than needed', [5, 2, 0x80, 0x00]],
  ])('%s', (_, bytes) => {
    expect(decodePacket(Uint8Array.from(bytes))).toBeUndefined();
  });

  test('a member count that exceeds the payload', () => {
    const bytes = Uint8Array.from([3, 0, 0xff, 0xff, 0x3f]);
    expect(decodeRequest(bytes)).toBeUndefined();
    expect(decodeResponse(Uint8Array.from([2, 0, 0xff, 0xff, 0x3f]))).toBeUndefined();
  });

  test('invalid values, such as a zone with a line break', () => {
    const broadcast = aliveOf(samples(9));
    const bad: Broadcast = { ...broadcast, metadata: { ...broadcast.metadata, zone: 'a\nb' } };
    expect(decodePacket(encodePacket({ kind: 'broadcasts', broadcasts: [bad] }))).toBeUndefined();
  });

  test('50,000 corrupted messages are rejected or round-trip consistently', () => {
    const random = seededRandom(10);
    const some = new GossipSamples(random);
    const packets = Array.from({ length: 100 }, () => encodePacket(some.packet()));
    const questions = Array.from({ length: 100 }, () => encodeRequest(some.request()));
    let stillRead = 0;
    let differing = 0;
    for (let count = 0; count < 25_000; count++) {
      const [one = NOTHING, other = NOTHING] = [packets[count % 100], questions[some.below(100)]];
      const packet = decodePacket(mutated(one, other, random));
      if (packet !== undefined) stillRead++;
      if (packet !== undefined && !comesBack(packet)) differing++;
      const decode = count % 2 === 0 ? decodeRequest : decodeResponse;
      decode(mutated(other, one, random));
    }
    expect(differing).toBe(0);
    expect(stillRead).toBeGreaterThan(100);
  });
});
