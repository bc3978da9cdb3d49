import { expect, test, vi } from 'vitest';
import { identifySeries } from '@/server/metrics/prometheus/identify-series';
import { packWriteRequest } from '@/server/metrics/prometheus/pack-write-request';
import { batchOf, type WrittenSeries } from '@/server/metrics/prometheus/series-batch';
import { readWriteRequest } from '@/server/metrics/prometheus/write-request';
import { NOT_STORED } from '@/server/metrics/storage/series-index';
import { openTestDatabase } from '../../../support/test-database';
import { crowdedLabels, openStore } from '../storage/store-fixture';

test('labels are parsed once, and again when series IDs may have changed', async () => {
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

test('an oversized label set fails only its own series', async () => {
  await using database = await openTestDatabase();
  const store = await openStore(database);
  await database.query(`INSERT INTO "SampleSource" (id, name) VALUES ('s', 'script')`);
  const series = [crowdedLabels(), []].map(
    (labels): WrittenSeries => ({ labels: [['__name__', 'up'], ...labels], times: [], values: [] }),
  );
  const { ids, problems } = await identifySeries(batchOf(series), 's', { database, store });
  expect(ids.map((id) => id !== NOT_STORED)).toEqual([false, true]);
  expect([...problems]).toEqual(['some names or labels are too long']);
  await store.close();
});
