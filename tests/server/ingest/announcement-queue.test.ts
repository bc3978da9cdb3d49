import { expect, test } from 'vitest';
import { createAnnouncementQueue } from '@/server/ingest/announcement-queue';
import { seriesOf } from './test-agent';

/** Announces for each node while the first is being written. Each series gets its node's number. */
async function announce(nodes: readonly number[], series: number, rejected = 0) {
  const batches: number[][] = [];
  const queue = createAnnouncementQueue(async (wanted) => {
    const batch = wanted.map(({ nodeId }) => Number(nodeId));
    batches.push(batch);
    if (batch.includes(rejected)) throw new Error('not enrolled');
    return batch.map((node) => [node]);
  });
  const descriptions = new Array(series).fill(seriesOf('load'));
  const results = await Promise.all(
    nodes.map((node) => queue.resolve({ nodeId: String(node), descriptions }).catch(String)),
  );
  return { batches, results: results.flat() };
}

test('waiting announcements share a batch of limited size', async () => {
  expect(await announce([1, 2, 3, 4, 5, 6], 500)).toEqual({
    batches: [[1], [2, 3, 4, 5], [6]],
    results: [1, 2, 3, 4, 5, 6],
  });
});

test('announcements of one node are written in order, never together', async () => {
  expect((await announce([1, 2, 3, 2], 1)).batches).toEqual([[1], [2, 3], [2]]);
});

test('a rejected announcement does not fail the others of its batch', async () => {
  expect((await announce([1, 2, 3, 4], 1, 3)).results).toEqual([1, 2, 'Error: not enrolled', 4]);
});
