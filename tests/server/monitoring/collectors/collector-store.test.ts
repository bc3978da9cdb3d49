import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { createCollectorService } from '@/server/monitoring/collectors/collector-service';
import { createCollectorStore } from '@/server/monitoring/collectors/collector-store';
import { createBus } from '@/server/platform/live/bus';
import type { Origin } from '@/server/platform/report-origin';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { statusOf } from '../../ingest/test-agent';

let database: TestDatabase;
let store: ReturnType<typeof createCollectorStore>;
beforeAll(async () => {
  database = await openTestDatabase();
  store = createCollectorStore(database);
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.reset();
  await database.prisma.node.createMany({
    data: ['a', 'b'].map((id, index) => {
      return { id, name: id, hostname: id, publicKey: new Uint8Array(32).fill(index) };
    }),
  });
});

/** Epochs sort by age unless the clock steps back. */
const RUN = 'run-2';
const EARLIER_RUN = 'run-1';
const from = (change: Partial<Origin> = {}): Origin => {
  const place = { epoch: RUN, sequence: 10, currentEpoch: RUN };
  return { nodeId: 'a', atMs: 10_000, ...place, ...change };
};
const said = (sequence: number) => from({ sequence });
const saveStatuses = (origin, items) => store.saveStatuses(database, [{ origin, items }]);
const saveFacts = async (origin, items) =>
  (await store.saveFacts(database, [{ origin, items }]))[0].items;
const list = (nodeId = 'a') => store.list(nodeId);

describe('states', () => {
  test('are listed by name per node, and the last one per collector in a report wins', async () => {
    await saveStatuses(from(), [
      statusOf('disk', { runs: 1 }),
      statusOf('cpu'),
      statusOf('disk', { runs: 2 }),
    ]);
    expect(await list()).toMatchObject([{ collector: 'cpu' }, { collector: 'disk', runs: 2 }]);
    expect(await list('b')).toEqual([]);
  });

  test('are ignored when older by sequence number, regardless of timestamps', async () => {
    await saveStatuses(said(10), [statusOf('disk', { runs: 10 })]);
    await saveStatuses(from({ sequence: 9, atMs: 99_000 }), [statusOf('disk', { runs: 9 })]);
    expect(await list()).toMatchObject([{ runs: 10 }]);
    await saveStatuses(from({ sequence: 11, atMs: 1_000 }), [statusOf('disk', { runs: 11 })]);
    expect(await list()).toMatchObject([{ runs: 11 }]);
  });

  test('of an earlier run are ignored, even if the clock stepped back between runs', async () => {
    const now = from({ epoch: EARLIER_RUN, currentEpoch: EARLIER_RUN, sequence: 1, atMs: 1_000 });
    const left = from({ epoch: RUN, currentEpoch: EARLIER_RUN, sequence: 500, atMs: 99_000 });
    await saveStatuses(now, [statusOf('disk', { runs: 1 })]);
    await saveStatuses(left, [statusOf('disk', { runs: 500 })]);
    expect(await list()).toMatchObject([{ runs: 1 }]);
  });

  test('of the current run replace those of any other', async () => {
    await saveStatuses(said(500), [statusOf('disk', { runs: 500 })]);
    await saveStatuses(from({ epoch: EARLIER_RUN, currentEpoch: EARLIER_RUN, sequence: 1 }), [
      statusOf('disk', { runs: 1 }),
    ]);
    expect(await list()).toMatchObject([{ runs: 1 }]);
  });

  test('of two earlier runs come from the later of them', async () => {
    const of = (epoch: string) => from({ epoch, currentEpoch: 'run-3' });
    await saveStatuses(of(RUN), [statusOf('disk', { runs: 2 })]);
    await saveStatuses(of(EARLIER_RUN), [statusOf('disk', { runs: 1 })]);
    expect(await list()).toMatchObject([{ runs: 2 }]);
    await saveStatuses(of('run-2b'), [statusOf('disk', { runs: 3 })]);
    expect(await list()).toMatchObject([{ runs: 3 }]);
  });
});

describe('facts', () => {
  const facts = (json: string) => [{ collector: 'disk', json }];

  test('wait for the first state of their collector', async () => {
    await saveFacts(from(), facts('{"a":[1,null]}'));
    expect(await list()).toEqual([]);
    await saveStatuses(from(), [statusOf('disk')]);
    expect(await list()).toMatchObject([{ state: 'ok', facts: { a: [1, null] } }]);
  });

  test('that are outdated are ignored and not reported as applied', async () => {
    await saveStatuses(from(), [statusOf('disk')]);
    expect(await saveFacts(said(8), facts('1'))).toEqual(facts('1'));
    expect(await saveFacts(from(), facts('2'))).toEqual(facts('2'));
    expect(await saveFacts(said(9), facts('3'))).toEqual([]);
    expect(await list()).toMatchObject([{ facts: 2 }]);
  });

  test('that were removed stay null when older ones arrive late', async () => {
    await saveStatuses(from(), [statusOf('disk')]);
    await saveFacts(from(), facts('{"a":1}'));
    await saveFacts(said(12), facts(''));
    await saveFacts(said(11), facts('{"a":2}'));
    expect(await list()).toMatchObject([{ facts: null }]);
  });
});

test('watching yields all collectors of a node when one of them reports', async () => {
  const bus = createBus();
  const ask = vi.fn().mockRejectedValue(new Error('offline'));
  const service = createCollectorService({
    collectors: store,
    bus,
    clock: new FakeClock(),
    ask,
  });
  const ended = new AbortController();
  const views = service.watch('a', ended.signal)[Symbol.asyncIterator]();
  const first = views.next();
  await saveStatuses(from(), [statusOf('cpu'), statusOf('disk')]);
  bus.publish({ kind: 'collectors', nodeId: 'b' });
  bus.publish({ kind: 'collectors', nodeId: 'a' });
  expect((await first).value).toMatchObject([{ collector: 'cpu' }, { collector: 'disk' }]);
  expect(ask.mock.calls).toEqual([['a', { ask: 'report-collectors' }]]);
  const last = views.next();
  ended.abort();
  expect((await last).done).toBe(true);
  expect(bus.listenerCount).toBe(0);
});
