import { describe, expect, test } from 'vitest';
import { HEAD_BYTES } from '@/agent/cluster/transport/frame';
import type { Decrypted } from '@/agent/cluster/transport/frame-cipher';
import { KeyCipher } from '@/agent/cluster/transport/key-cipher';
import { type KeyEntry, Keyring } from '@/agent/cluster/transport/keyring';
import { nullCipher } from '@/agent/cluster/transport/null-cipher';
import { ReplayGuard } from '@/agent/cluster/transport/replay-guard';
import { seededRandom } from '@/common/base/random';
import { keyOf, ringOf, ZONE } from './transport-rig';

const text = (plaintext: string) => Buffer.from(plaintext);

function memberOf(keyring: Keyring, seal: string) {
  const epoch = { valueMs: 1_000 };
  const sealing = new KeyCipher({ keyring, seal, epoch, guard: new ReplayGuard(undefined) });
  return { sealing, epoch, keyring };
}

type Member = ReturnType<typeof memberOf>;

const one = (keyring = ringOf('k')) => memberOf(keyring, '11'.repeat(8));
const other = (keyring = ringOf('k')) => memberOf(keyring, '22'.repeat(8));

function sealed({ sealing }: Member, plaintext = 'hello'): Buffer {
  const frame = sealing.sealDatagram(text(plaintext), ZONE);
  if (frame === undefined) throw new Error('no key');
  return frame;
}

describe('an encrypted datagram', () => {
  test('decrypts with the key and identifies its sender', () => {
    expect(other().sealing.openDatagram(sealed(one()))).toEqual({
      plaintext: text('hello'),
      seal: '11'.repeat(8),
      zone: ZONE,
    });
  });

  test('adds 45 bytes, making a ping 67 bytes', () => {
    expect(sealed(one(), 'x'.repeat(22))).toHaveLength(67);
  });

  test('is rejected if any bit changes', () => {
    const frame = sealed(one());
    const judge = other();
    for (let bit = 0; bit < frame.length * 8; bit++) {
      const harmed = Buffer.from(frame);
      const place = bit >> 3;
      harmed[place] = (harmed[place] ?? 0) ^ (1 << (bit & 7));
      expect(['forged', 'unknown-key', 'foreign', 'version']).toContain(
        judge.sealing.openDatagram(harmed),
      );
    }
    expect(judge.sealing.openDatagram(frame)).toMatchObject({ plaintext: text('hello') });
  });

  test('is rejected if truncated', () => {
    const frame = sealed(one());
    const judge = other();
    for (let length = 0; length < frame.length; length++) {
      expect(['short', 'forged']).toContain(judge.sealing.openDatagram(frame.subarray(0, length)));
    }
  });

  test('is rejected if replayed, from an old run or from this member', () => {
    const [sender, judge] = [one(), other()];
    const first = sealed(sender);
    expect(judge.sealing.openDatagram(first)).toMatchObject({ zone: ZONE });
    expect(judge.sealing.openDatagram(first)).toBe('replayed');
    expect(sender.sealing.openDatagram(first)).toBe('own');
    const late = sealed(sender);
    sender.epoch.valueMs += 1;
    expect(judge.sealing.openDatagram(sealed(sender))).toMatchObject({ zone: ZONE });
    expect(judge.sealing.openDatagram(late)).toBe('stale');
    expect(sender.sealing.openDatagram(late)).toBe('stale');
  });

  test('with a forged maximum counter does not lock out its sender', () => {
    const [sender, judge] = [one(), other()];
    const forged = sealed(sender);
    forged.writeUInt32BE(0x1f_ffff, HEAD_BYTES - 8);
    expect(judge.sealing.openDatagram(forged)).toBe('forged');
    expect(judge.sealing.openDatagram(sealed(sender))).toMatchObject({ zone: ZONE });
  });

  test('reports a different or missing key, in both directions', () => {
    expect(other(ringOf('x')).sealing.openDatagram(sealed(one()))).toBe('unknown-key');
    expect(other(new Keyring()).sealing.sealDatagram(text('x'), ZONE)).toBeUndefined();
    const open = nullCipher.sealDatagram(text('x'), ZONE);
    expect(other().sealing.openDatagram(open ?? Buffer.alloc(0))).toBe('short');
    const long = nullCipher.sealDatagram(text('x'.repeat(99)), ZONE) ?? Buffer.alloc(0);
    expect(other().sealing.openDatagram(long)).toBe('unsealed');
    expect(nullCipher.openDatagram(sealed(one()))).toBe('unsealed');
  });

  test('is not interchangeable with a stream request', () => {
    expect(other().sealing.decryptRequest(sealed(one()))).toBe('forged');
    const question = one().sealing.encryptRequest(text('q'), ZONE);
    expect(other().sealing.openDatagram(question?.frame ?? Buffer.alloc(0))).toBe('forged');
  });
});

describe('a response', () => {
  function asked(sender = one(), judge = other()) {
    const question = sender.sealing.encryptRequest(text('q'), ZONE);
    const opened = judge.sealing.decryptRequest(question?.frame ?? Buffer.alloc(0));
    if (question === undefined || typeof opened === 'string') throw new Error('not opened');
    return { question, opened };
  }

  test('is bound to the requested member', () => {
    const { question, opened } = asked();
    expect(question.open(opened.answer(text('a')) ?? Buffer.alloc(0))).toEqual({
      plaintext: text('a'),
      seal: '22'.repeat(8),
      zone: ZONE,
    });
  });

  test('is bound to its request', () => {
    const [sender, judge] = [one(), other()];
    const [first, second] = [asked(sender, judge), asked(sender, judge)];
    const answer = second.opened.answer(text('a')) ?? Buffer.alloc(0);
    expect(first.question.open(answer)).toBe('forged');
  });

  test('is not sent with a key retired since the request', () => {
    const judge = other();
    const { opened } = asked(one(), judge);
    judge.keyring.replace([{ zone: ZONE, bytes: keyOf('k'), state: 'retired' }]);
    expect(opened.answer(text('a'))).toBeUndefined();
  });

  test('to an old run starts with a challenge', () => {
    const [sender, judge] = [one(), other()];
    sender.epoch.valueMs = 2_000;
    asked(sender, judge);
    sender.epoch.valueMs = 1_000;
    expect(asked(sender, judge).opened.challenge?.cause).toBe('stale');
  });

  test('to a replayed request starts with a challenge that no earlier reply satisfies', () => {
    const judge = other();
    const { question, opened } = asked(one(), judge);
    expect(opened.challenge).toBeUndefined();
    const challenged = () => {
      const again = judge.sealing.decryptRequest(question.frame);
      if (typeof again === 'string' || again.challenge === undefined) throw new Error('none');
      return again.challenge;
    };
    const [first, second] = [challenged(), challenged()];
    const reply = question.meet(first.frame);
    expect([first.isMetBy(reply), second.isMetBy(reply)]).toEqual([true, false]);
    judge.keyring.replace([{ zone: ZONE, bytes: keyOf('k'), state: 'retired' }]);
    expect(first.isMetBy(reply)).toBe(false);
  });
});

/** The steps of one key rotation, which each member reaches at its own pace. */
function* ringsOfChange(change: number): Generator<KeyEntry[]> {
  const key = (number: number, state: KeyEntry['state']): KeyEntry => ({
    zone: ZONE,
    bytes: new Uint8Array(32).fill(number % 251),
    state,
  });
  yield [key(change, 'use'), key(change + 1, 'accept')];
  yield [key(change, 'accept'), key(change + 1, 'use')];
  yield [key(change, 'retired'), key(change + 1, 'use')];
}

describe('rotating a key a hundred times', () => {
  test('adds no packet loss although members switch one at a time', () => {
    const random = seededRandom(41);
    const members = Array.from({ length: 4 }, (_, index) =>
      memberOf(new Keyring(), index.toString(16).repeat(16)),
    );
    const [first] = ringsOfChange(0);
    for (const member of members) member.keyring.replace(first ?? []);
    const tally = { passed: 0, lost: 0, refused: 0 };
    const say = (from: Member, to: Member, frame: Buffer) => {
      if (from === to) return;
      if (random.next() < 0.3) tally.lost++;
      else if (typeof to.sealing.openDatagram(frame) === 'string') tally.refused++;
      else tally.passed++;
    };
    const talk = () => {
      for (const from of members) {
        const frame = sealed(from);
        for (const to of members) say(from, to, frame);
      }
    };
    for (let change = 0; change < 100; change++) {
      for (const ring of ringsOfChange(change)) {
        for (const member of members) {
          member.keyring.replace(ring);
          talk();
        }
      }
    }
    expect(tally.refused).toBe(0);
    expect(tally.passed).toBeGreaterThan(8_000);
    expect(tally.lost).toBeGreaterThan(3_000);
  });

  test('excludes an offline member until it fetches the keys, and rejects retired keys', () => {
    const [stays, offline] = [one(), other()];
    const old = [...ringsOfChange(0)];
    stays.keyring.replace(old[0] ?? []);
    offline.keyring.replace(old[0] ?? []);
    const recorded = sealed(offline);
    const rings = [0, 1, 2].flatMap((change) => [...ringsOfChange(change)]);
    for (const ring of rings) stays.keyring.replace(ring);
    expect(stays.sealing.openDatagram(recorded)).toBe('unknown-key');
    expect(stays.sealing.openDatagram(sealed(offline))).toBe('unknown-key');
    expect(offline.sealing.openDatagram(sealed(stays))).toBe('unknown-key');
    offline.keyring.replace(rings.at(-1) ?? []);
    expect((stays.sealing.openDatagram(sealed(offline)) as Decrypted).plaintext).toEqual(
      text('hello'),
    );
    expect((offline.sealing.openDatagram(sealed(stays)) as Decrypted).plaintext).toEqual(
      text('hello'),
    );
  });
});
