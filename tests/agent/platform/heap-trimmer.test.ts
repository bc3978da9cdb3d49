import { expect, test } from 'vitest';
import { trimHeap } from '@/agent/platform/heap-trimmer';
import { FakeClock } from '../../support/fake-clock';

const MINUTE_MS = 60_000;

async function settledHeap() {
  const clock = new FakeClock();
  const heap = { liveMb: 20, garbageMb: 5, sweptMb: 0, busyShare: 0, collections: 0 };
  let [cpuMs, askedMs] = [0, clock.nowMs()];
  const cancel = trimHeap({
    clock,
    heapBytes: () => (heap.liveMb + heap.garbageMb + heap.sweptMb) * 1e6,
    cpuMs() {
      cpuMs += (clock.nowMs() - askedMs) * heap.busyShare;
      askedMs = clock.nowMs();
      return cpuMs;
    },
    collect() {
      [heap.garbageMb, heap.sweptMb] = [0, heap.garbageMb];
      heap.collections += 1;
    },
  });
  await clock.advance(MINUTE_MS);
  return { clock, heap, cancel };
}

test('startup garbage is released once, and small amounts are ignored', async () => {
  const { clock, heap } = await settledHeap();
  heap.garbageMb = 1;
  await clock.advance(60 * MINUTE_MS);
  expect(heap.collections).toBe(2);
});

test.each([8, 1])('%i MB from a burst are released only after it ends', async (leftMb) => {
  const { clock, heap } = await settledHeap();
  Object.assign(heap, { garbageMb: leftMb, busyShare: 0.05 });
  await clock.advance(10 * MINUTE_MS);
  expect(heap.garbageMb).toBe(leftMb);
  heap.busyShare = 0.003;
  await clock.advance(MINUTE_MS);
  expect(heap.garbageMb + heap.sweptMb).toBe(0);
});

test('a legitimately larger heap is not collected repeatedly', async () => {
  const { clock, heap } = await settledHeap();
  heap.liveMb = 40;
  await clock.advance(60 * MINUTE_MS);
  expect(heap.collections).toBe(4);
});

test('nothing is collected after a stop', async () => {
  const { clock, heap, cancel } = await settledHeap();
  cancel();
  heap.garbageMb = 8;
  await clock.advance(MINUTE_MS);
  expect(heap.garbageMb).toBe(8);
});

test('a heap that regrows after each collection is collected every five minutes', async () => {
  const { clock, heap } = await settledHeap();
  for (let minute = 0; minute < 20; minute++) {
    heap.garbageMb = 3;
    await clock.advance(MINUTE_MS);
  }
  expect(heap.collections).toBe(2 + 4 * 2);
});
