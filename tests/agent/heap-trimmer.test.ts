import { expect, test } from 'vitest';
import { trimHeap } from '@/agent/heap-trimmer';
import { FakeClock } from '../support/fake-clock';

const MINUTE_MS = 60_000;

async function settledHeap() {
  const clock = new FakeClock();
  const heap = { liveMb: 20, garbageMb: 5, busyShare: 0, collections: 0 };
  let [cpuMs, askedMs] = [0, clock.nowMs()];
  const cancel = trimHeap({
    clock,
    heapBytes: () => (heap.liveMb + heap.garbageMb) * 1e6,
    cpuMs() {
      cpuMs += (clock.nowMs() - askedMs) * heap.busyShare;
      askedMs = clock.nowMs();
      return cpuMs;
    },
    collect() {
      heap.garbageMb = 0;
      heap.collections += 1;
    },
  });
  await clock.advance(MINUTE_MS);
  return { clock, heap, cancel };
}

test('what the start left is given back once, and a little garbage is left alone', async () => {
  const { clock, heap } = await settledHeap();
  heap.garbageMb = 1;
  await clock.advance(60 * MINUTE_MS);
  expect(heap.collections).toBe(1);
});

test('what a storm left is given back when it is over, not before', async () => {
  const { clock, heap } = await settledHeap();
  Object.assign(heap, { garbageMb: 8, busyShare: 0.05 });
  await clock.advance(10 * MINUTE_MS);
  expect(heap.garbageMb).toBe(8);
  heap.busyShare = 0.003;
  await clock.advance(MINUTE_MS);
  expect(heap.garbageMb).toBe(0);
});

test('a heap that has to be larger is not collected again and again', async () => {
  const { clock, heap } = await settledHeap();
  heap.liveMb = 40;
  await clock.advance(60 * MINUTE_MS);
  expect(heap.collections).toBe(2);
});

test('nothing is collected after the end', async () => {
  const { clock, heap, cancel } = await settledHeap();
  cancel();
  heap.garbageMb = 8;
  await clock.advance(MINUTE_MS);
  expect(heap.garbageMb).toBe(8);
});
