import { describe, expect, test } from 'vitest';
import { decodePacket, encodePacket } from '@/agent/cluster/gossip/codec/packet-codec';
import { lineageOf, lineageUpTo, withSuccessor } from '@/agent/cluster/gossip/key-lineage';
import { MemberSignatures, signLeftByMaster } from '@/agent/cluster/gossip/member-signature';
import type { Broadcast } from '@/agent/cluster/gossip/message';
import { seededRandom } from '@/common/base/random';
import { newPrivateKey, type Signer, signerOf } from '@/common/node/ed25519';
import { nodeIdOf } from '@/common/node/node-id';
import { GossipSamples } from '../../../support/gossip-samples';

const newKey = () => signerOf(newPrivateKey());
const member = (signer: Signer) =>
  new MemberSignatures({ signer, lineage: lineageOf(signer.publicKey) });

const NOTHING = new Uint8Array(64);
const some = new GossipSamples(seededRandom(11));

/** One broadcast of each kind, signed by that member. */
function newsOf(keys: MemberSignatures): Broadcast[] {
  const { id, lineage } = keys;
  const atMs = 1_700_000_000_000;
  const claims: Parameters<MemberSignatures['sign']>[0][] = [
    { kind: 'alive', metadata: { ...some.card(), id }, lineage },
    { kind: 'left', id, incarnation: 7, by: 'itself' },
    {
      kind: 'accused',
      report: {
        subject: some.id(),
        incarnation: 3,
        accuser: id,
        atMs,
        failure: 'no-answer',
        helpers: [],
      },
    },
    {
      kind: 'event',
      event: { id: '0'.repeat(32), type: 'deploy', payload: 'v1', from: id, atMs },
      lineage: keys.lineage,
    },
  ];
  return claims.map((claim) => ({ ...claim, signature: keys.sign(claim) }) as Broadcast);
}

/** The broadcast as another member receives it. */
function overTheWire(broadcast: Broadcast): Broadcast {
  const [read] =
    decodePacket(encodePacket({ kind: 'broadcasts', broadcasts: [broadcast] }))?.broadcasts ?? [];
  if (read === undefined) throw new Error('not decoded');
  return read;
}

describe('member signature verification', () => {
  const sender = member(newKey());
  const judge = member(newKey());

  test.each(newsOf(sender))('$kind', (broadcast) => {
    expect(judge.verify(overTheWire(broadcast), sender.lineage)).toBe(true);
    expect(judge.verify(broadcast, sender.lineage)).toBe(true);
  });

  test.each(newsOf(sender))("$kind fails with another member's key", (broadcast) => {
    expect(judge.verify(broadcast, judge.lineage)).toBe(false);
    expect(judge.verify({ ...broadcast, signature: NOTHING }, sender.lineage)).toBe(false);
  });

  test('modified metadata fails', () => {
    const [alive] = newsOf(sender);
    if (alive?.kind !== 'alive') throw new Error('no card');
    const forged: Broadcast = { ...alive, metadata: { ...alive.metadata, zone: 'elsewhere' } };
    expect(judge.verify(alive, sender.lineage)).toBe(true);
    expect(judge.verify(forged, sender.lineage)).toBe(false);
  });

  test('a signature for one message kind is invalid for another', () => {
    const [, left] = newsOf(sender);
    if (left?.kind !== 'left') throw new Error('no left');
    const asMaster: Broadcast = { ...left, by: 'master' };
    const judgeOfMaster = new MemberSignatures(
      { signer: newKey(), lineage: judge.lineage },
      () => sender.lineage.firstKey,
    );
    expect(judgeOfMaster.verify(asMaster, sender.lineage)).toBe(false);
  });
});

describe('the master key of a zone', () => {
  const master = newKey();
  const lost = newKey();
  const broadcast = signLeftByMaster(nodeIdOf(lost.publicKey), 9, master);
  const judging = (masterKey: Uint8Array | undefined) =>
    new MemberSignatures({ signer: lost, lineage: lineageOf(lost.publicKey) }, () => masterKey);

  test('can mark a lost member as left', () => {
    const lineage = lineageOf(lost.publicKey);
    expect(judging(master.publicKey).verify(overTheWire(broadcast), lineage)).toBe(true);
  });

  test('is accepted only by members that know it', () => {
    const lineage = lineageOf(lost.publicKey);
    expect(judging(undefined).verify(broadcast, lineage)).toBe(false);
    expect(judging(newKey().publicKey).verify(broadcast, lineage)).toBe(false);
  });
});

describe('a rotated key', () => {
  const [first, second, third] = [newKey(), newKey(), newKey()];
  const lineage = withSuccessor(
    withSuccessor(lineageOf(first.publicKey), first, second.publicKey),
    second,
    third.publicKey,
  );
  const rotated = new MemberSignatures({ signer: third, lineage });
  const judge = member(newKey());

  test('signs for the same member', () => {
    expect(rotated.id).toBe(nodeIdOf(first.publicKey));
    for (const broadcast of newsOf(rotated))
      expect(judge.verify(overTheWire(broadcast), lineage)).toBe(true);
  });

  test('is adopted at runtime', () => {
    const running = member(first);
    running.adopt({ signer: third, lineage });
    const [alive] = newsOf(running);
    if (alive === undefined) throw new Error('no card');
    expect(judge.verify(alive, lineage)).toBe(true);
    expect(judge.verify(alive, lineageOf(first.publicKey))).toBe(false);
  });

  test('is invalid without the endorsement of its predecessor', () => {
    const thief = newKey();
    const stolen = withSuccessor(lineageOf(first.publicKey), thief, thief.publicKey);
    const pretender = new MemberSignatures({ signer: thief, lineage: stolen });
    for (const broadcast of newsOf(pretender)) expect(judge.verify(broadcast, stolen)).toBe(false);
  });

  test('cannot be moved to another place of the lineage', () => {
    const [, last] = lineage.successions;
    if (last === undefined) throw new Error('no succession');
    const shortened = { firstKey: second.publicKey, successions: [last] };
    const pretender = new MemberSignatures({ signer: third, lineage: shortened });
    for (const broadcast of newsOf(pretender))
      expect(judge.verify(broadcast, shortened)).toBe(false);
  });

  test('keeps the previous lineage available', () => {
    expect(lineageUpTo(lineage, second.publicKey)?.successions).toHaveLength(1);
    expect(lineageUpTo(lineage, newKey().publicKey)).toBeUndefined();
  });
});
