import { expect, test, vi } from 'vitest';
import { NOT_KEPT } from '@/server/metrics/series-index';
import { identifySeries } from '@/server/prometheus/identify-series';
import { packWriteRequest } from '@/server/prometheus/pack-write-request';
import { batchOf, type WrittenSeries } from '@/server/prometheus/series-batch';
import { readWriteRequest } from '@/server/prometheus/write-request';
import { openTestDatabase } from '../../support/test-database';
import { crowdedLabels, openStore } from '../metrics/store-fixture';

test('labels are read once, and again when the ids may be others', async () => {
  await using database = await openTestDatabase();
  const store = await openStore(database);
  await database.query(`INSERT INTO "SampleSource" (id, name) VALUES ('s', 'script')`);
  const up: WrittenSeries = { labels: [['__name__', 'up']], times: [1], values: [1] };
  const batch = readWriteRequest(packWriteRequest([up]));
  const reads = vi.spyOn(batch, 'labelsAt');
  const identify = async () => (await identifySeries(batch, 's', { database, store })).ids;
  const ids = await identify();
  expect(await identify()).toEqual(ids);
  expect(reads).toHaveBeenCalledOnce();
  await database.query('DELETE FROM "Series"');
  store.forget('s');
  expect(await identify()).not.toEqual(ids);
  await store.close();
});

test('labels that are too long together are a problem of their series alone', async () => {
  await using database = await openTestDatabase();
  const store = await openStore(database);
  await database.query(`INSERT INTO "SampleSource" (id, name) VALUES ('s', 'script')`);
  const series = [crowdedLabels(), []].map(
    (labels): WrittenSeries => ({ labels: [['__name__', 'up'], ...labels], times: [], values: [] }),
  );
  const { ids, problems } = await identifySeries(batchOf(series), 's', { database, store });
  expect(ids.map((id) => id !== NOT_KEPT)).toEqual([false, true]);
  expect([...problems]).toEqual(['some names or labels are too long']);
  await store.close();
});
