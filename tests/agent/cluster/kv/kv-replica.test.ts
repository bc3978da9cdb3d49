import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { lineageOf, withSuccessor } from '@/agent/cluster/gossip/key-lineage';
import { MemberSignatures, signerOfText } from '@/agent/cluster/gossip/member-signature';
import { KnownSignatures } from '@/agent/cluster/kv/known-signatures';
import { KV_CONTEXT, type KvEntry, writeEntry } from '@/agent/cluster/kv/kv-entry';
import { KvFile } from '@/agent/cluster/kv/kv-file';
import { KvReplica } from '@/agent/cluster/kv/kv-replica';
import { nextStamp } from '@/agent/cluster/kv/kv-stamp';
import { isSignedBy, signerOfSeed } from '@/common/node/ed25519';
import { FakeClock } from '../../../support/fake-clock';
import { memberIdOf } from '../../../support/member-view';
import { QuietLog } from '../../../support/quiet-log';

const directory = mkdtempSync(join(tmpdir(), 'opsbro-kv-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const clock = new FakeClock();
const writers = [1, 2, 3].map((seed) => {
  const signer = signerOfSeed(new Uint8Array(32).fill(seed));
  return new MemberSignatures({ signer, lineage: lineageOf(signer.publicKey) });
});

let books = 0;
function emptyBook(limits: { endedMax?: number } = {}): KvReplica {
  const file = new KvFile(join(directory, String(books++)));
  const rest = { clock, log: new QuietLog(), nodeId: memberIdOf(9), writers: [] };
  return new KvReplica({ ...rest, ...limits, file, zone: 'default' });
}

interface Written {
  readonly writer: number;
  readonly key: string;
  readonly value: string | null;
  readonly agoMs: number;
}

function write({ writer, key, value, agoMs }: Written, zone = 'default'): KvEntry {
  const keys = writers[writer] ?? writers[0];
  if (keys === undefined) throw new Error('nobody writes');
  const stamp = nextStamp(clock.wallMs() - agoMs, undefined);
  const endsMs = value === null ? clock.wallMs() - agoMs : null;
  const head = { zone, key, stamp, writer: keys.id, endsMs, coversMs: null };
  return writeEntry(head, value, (text) => keys.signText(KV_CONTEXT, text));
}

const written = fc.record({
  writer: fc.nat(2),
  key: fc.constantFrom('a', 'b'),
  value: fc.option(fc.constantFrom('x', 'y', 'z')),
  agoMs: fc.nat(2),
});

function bookOf(entries: readonly unknown[]): KvReplica {
  const book = emptyBook();
  for (const entry of entries) book.merge(entry);
  return book;
}

const contentOf = (book: KvReplica) => book.all().map(({ signed }) => signed);

test('replicas converge regardless of entry order, batching and duplication', async () => {
  await fc.assert(
    fc.property(
      fc.array(written, { minLength: 1, maxLength: 8 }).chain((all) => {
        const entries = all.map((each) => write(each).signed);
        const some = fc.shuffledSubarray(entries, { minLength: entries.length });
        return fc.tuple(some, some, fc.subarray(entries), fc.nat(entries.length));
      }),
      ([order, other, repeated, cut]) => {
        const all = bookOf(order);
        const again = bookOf([...other, ...repeated]);
        const halves = [bookOf(order.slice(cut)), bookOf(order.slice(0, cut))];
        const joined = bookOf(halves.flatMap(contentOf));
        for (const book of [again, joined]) {
          expect(contentOf(book)).toEqual(contentOf(all));
          expect(book.digest()).toEqual(all.digest());
        }
      },
    ),
    { seed: 7, numRuns: 60 },
  );
});

describe('entries from peers', () => {
  const good = write({ writer: 0, key: 'a', value: 'x', agoMs: 5 }).signed;
  const foreign = write({ writer: 1, key: 'a', value: 'x', agoMs: 5 }).signed;
  const head = JSON.parse(good.head);
  const forged: Readonly<Record<string, unknown>> = {
    'another value': { ...good, value: 'y' },
    'another key': { ...good, head: JSON.stringify({ ...head, key: 'b' }) },
    'the proof of somebody else': { ...good, proof: foreign.proof },
    'a head that names somebody else': {
      ...foreign,
      head: JSON.stringify({ ...JSON.parse(foreign.head), writer: head.writer }),
    },
    'an entry of another zone': write({ writer: 0, key: 'a', value: 'x', agoMs: 5 }, 'lyon').signed,
    'a value that is too long': write({ writer: 0, key: 'a', value: 'ä'.repeat(40_000), agoMs: 5 })
      .signed,
    'a signed nonsense': {
      head: '{}',
      proof: Buffer.from(writers[0]?.signText(KV_CONTEXT, '{}') ?? []).toString('base64'),
      value: '',
    },
    'a letter of the same text': {
      ...good,
      proof: Buffer.from(writers[0]?.signText('opsbro gossip-letter v1', good.head) ?? []).toString(
        'base64',
      ),
    },
  };

  test.each(Object.entries(forged))('%s is refused and counted', (_, entry) => {
    const book = emptyBook();
    expect(book.merge(entry)).toBeUndefined();
    expect(book.refusals.forged).toBe(1);
    expect(book.merge(good)).toMatchObject({ key: 'a' });
  });

  test('known entries are not reverified, and verification of a forged batch is bounded', () => {
    const book = emptyBook();
    book.merge(good);
    expect(book.merge({ ...good, proof: foreign.proof })).toBeUndefined();
    expect(book.refusals.forged).toBe(0);
    const newer = write({ writer: 0, key: 'a', value: 'x', agoMs: 0 }).signed;
    book.mergeAll(Array(200).fill({ ...newer, proof: foreign.proof }), 10);
    expect(book.refusals.forged).toBe(10);
    expect(book.mergeAll([newer], 10)).toHaveLength(1);
  });

  test("a writer's key lineage is verified once", () => {
    let checks = 0;
    const known = new KnownSignatures((...signed) => {
      checks++;
      return isSignedBy(...signed);
    });
    const signers = Array.from({ length: 10 }, (_, at) =>
      signerOfSeed(new Uint8Array(32).fill(50 + at)),
    );
    const [first = signerOfSeed(new Uint8Array(32)), ...later] = signers;
    let [signer, lineage] = [first, lineageOf(first.publicKey)];
    for (const next of later) {
      lineage = withSuccessor(lineage, signer, next.publicKey);
      signer = next;
    }
    const keys = new MemberSignatures({ signer, lineage });
    for (const text of ['one', 'two', 'three']) {
      const proof = keys.signText(KV_CONTEXT, text);
      expect(signerOfText(KV_CONTEXT, text, proof, known.isRight)).toBe(keys.id);
    }
    expect(checks).toBe(9);
  });

  test('arbitrary input never throws', async () => {
    const book = emptyBook();
    const parts = fc.record({ head: fc.anything(), proof: fc.anything(), value: fc.anything() });
    await fc.assert(
      fc.property(fc.oneof(fc.anything(), parts), (entry) => {
        expect(book.merge(entry)).toBeUndefined();
      }),
      { seed: 7, numRuns: 500 },
    );
  });
});

test('the newest tombstones are kept and do not use the value quota', () => {
  const book = emptyBook({ endedMax: 5 });
  const deleted = Array.from({ length: 8 }, (_, at) =>
    write({ writer: 0, key: `k${at}`, value: null, agoMs: 10_000 - at }),
  );
  book.mergeAll(deleted.map(({ signed }) => signed));
  book.prune();
  expect([book.all().length, book.sizeBytes]).toEqual([5, 0]);
  const isAskedFor = deleted.slice(0, 4).map(({ key, version }) => book.lacks(key, version));
  expect(isAskedFor).toEqual([false, false, false, false]);
  expect([book.find('k2'), book.find('k3')?.key]).toEqual([undefined, 'k3']);
});

test('a wall clock that stands still or goes back still orders what one node writes', () => {
  let stamp = nextStamp(1_000, undefined);
  for (let write = 0; write < 50_000; write++) {
    const next = nextStamp(write % 2 === 0 ? 1_000 : 0, stamp);
    if (next <= stamp) throw new Error(`${next} is not after ${stamp}`);
    stamp = next;
  }
  expect(nextStamp(5_000, stamp) > stamp).toBe(true);
});
