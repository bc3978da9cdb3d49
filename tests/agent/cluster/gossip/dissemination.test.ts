import { expect, test } from 'vitest';
import { Dissemination, RANKS } from '@/agent/cluster/gossip/dissemination';
import type { Broadcast } from '@/agent/cluster/gossip/message';
import { accusedNews, cardNews } from './support/test-broadcasts';

const SIZE_BYTES = 100;

function queueOf(
  packetBytesMax = 1_000,
  sizeOf: (broadcast: Broadcast) => number = () => SIZE_BYTES,
) {
  return new Dissemination(packetBytesMax, sizeOf);
}

function nameOf(broadcast: Broadcast): string {
  return broadcast.kind === 'alive' ? broadcast.metadata.name : broadcast.kind;
}

test('own broadcasts go first, then suspicions, then forwarded broadcasts', () => {
  const queue = queueOf();
  queue.add(cardNews('c'), RANKS.other);
  queue.add(accusedNews('a', 'b'), RANKS.suspicion);
  queue.add(cardNews('d'), RANKS.own);
  expect(queue.take(1_000, 8).map(nameOf)).toEqual(['d', 'accused', 'c']);
});

test('the least transmitted broadcast goes first', () => {
  const queue = queueOf();
  for (const name of ['a', 'b', 'c']) queue.add(cardNews(name), RANKS.other);
  expect(queue.take(200, 8).map(nameOf)).toEqual(['a', 'b']);
  expect(queue.take(200, 8).map(nameOf)).toEqual(['c', 'a']);
  queue.add(cardNews('d'), RANKS.other);
  expect(queue.take(100, 8).map(nameOf)).toEqual(['d']);
});

test('a broadcast is dropped at its retransmit limit', () => {
  const queue = queueOf();
  queue.add(cardNews('a'), RANKS.other);
  const sent = Array.from({ length: 6 }, () => queue.take(1_000, 4).length);
  expect(sent).toEqual([1, 1, 1, 1, 0, 0]);
  expect(queue.isEmpty).toBe(true);
});

test('newer metadata replaces older metadata and is retransmitted', () => {
  const queue = queueOf();
  queue.add(cardNews('a', { incarnation: 1 }), RANKS.other);
  queue.take(1_000, 2);
  queue.add(cardNews('a', { incarnation: 2 }), RANKS.other);
  expect(queue.size).toBe(1);
  const [first] = queue.take(1_000, 2);
  expect(first).toMatchObject({ metadata: { incarnation: 2 } });
  expect(queue.take(1_000, 2).length).toBe(1);
});

test('an oversized broadcast does not block smaller ones', () => {
  const queue = queueOf(1_000, (broadcast) => (nameOf(broadcast) === 'big' ? 900 : SIZE_BYTES));
  queue.add(cardNews('big'), RANKS.own);
  queue.add(cardNews('small'), RANKS.other);
  expect(queue.take(300, 8).map(nameOf)).toEqual(['small']);
  expect(queue.take(1_000, 8).map(nameOf)).toEqual(['big', 'small']);
});

test('broadcasts too large for a packet are kept for streams', () => {
  const queue = queueOf(1_000, () => 2_000);
  queue.add(cardNews('a'), RANKS.own);
  expect(queue.take(100_000, 8)).toEqual([]);
  expect(queue.largeCount).toBe(1);
  expect(queue.takeLarge(10_000, 1).map(nameOf)).toEqual(['a']);
  expect(queue.isEmpty).toBe(true);
});

test('received duplicates count as transmissions only during a storm', () => {
  const queue = queueOf();
  queue.add(cardNews('a'), RANKS.other);
  for (let count = 0; count < 10; count++) queue.noteReceived(cardNews('a').metadata.id, 4);
  expect(queue.size).toBe(1);
  const letters = [...'abcdefghijklmnopqrstuvwxyz'];
  for (const one of letters) {
    for (const two of 'xyz') queue.add(cardNews(one + two), RANKS.other);
  }
  const { size } = queue;
  for (let count = 0; count < 4; count++) queue.noteReceived(cardNews('a').metadata.id, 4);
  expect(queue.size).toBe(size - 1);
});

test('the queue holds at most 16,384 broadcasts and evicts the most transmitted', () => {
  const queue = queueOf();
  const broadcasts = Array.from({ length: 16_385 }, (_, index) => {
    const id = index
      .toString(26)
      .padStart(4, '0')
      .replaceAll(/\d/g, (digit) => 'qrstuvwxyz'[Number(digit)] ?? '');
    return accusedNews('a', id);
  });
  for (const piece of broadcasts) {
    queue.add(piece, RANKS.other);
    if (queue.size === 1) queue.take(SIZE_BYTES, 8);
  }
  expect(queue.size).toBe(16_384);
  expect(queue.take(SIZE_BYTES, 8)).not.toEqual([broadcasts[0]]);
});
