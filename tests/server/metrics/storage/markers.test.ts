import { expect, test } from 'vitest';
import { STALE_MARKER, toStoredValue } from '@/common/metrics/series/stale-marker';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase } from '../../../support/test-database';
import { collect } from '../graphite/fleet';
import { addNode, cores, DAY_MS, HOUR_MS, NODE, openStore, START_MS } from './store-fixture';

test('markers survive sealing for PromQL, and never reach charts, rollups or last values', async () => {
  const database = await openTestDatabase();
  await addNode(database);
  const store = await openStore(database, { clock: new FakeClock(START_MS + 3 * HOUR_MS) });
  const [id = 0] = await store.resolve(database, NODE, cores(1));
  const values = [1, toStoredValue(Number.NaN), 3, STALE_MARKER];
  await collect({ store, database }, id, START_MS, values);
  await collect({ store, database }, id, START_MS + HOUR_MS, [STALE_MARKER]);
  const range = [[id], START_MS, START_MS + HOUR_MS] as const;
  for (const isSealed of [false, true]) {
    if (isSealed) await store.seal();
    const [stored] = await store.each(...range);
    expect([...(stored?.values ?? [])]).toEqual(values);
    expect([...((await store.samples(...range)).get(id)?.values ?? [])]).toEqual([1, 3]);
    for (const lengthMs of [2 * HOUR_MS, 5 * DAY_MS]) {
      const select = [{ metric: 'cpu.usage', labels: {} }];
      const query = {
        nodeId: NODE,
        select,
        fromMs: START_MS,
        toMs: START_MS + lengthMs,
        points: 2,
      };
      expect((await store.range(query)).series[0]?.mean.filter((mean) => mean !== null)).toEqual([
        2,
      ]);
    }
    expect(await store.rows(NODE)).toMatchObject([{ lastValue: null }]);
  }
  await store.close();
  await database.close();
});
