import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { SeriesCache } from '@/server/metrics/prometheus/series-cache';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';

let database: TestDatabase;
beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());

test('a full cache evicts the least recently used nodes', async () => {
  const clock = new FakeClock();
  const held = new SeriesCache({ database, clock, store: { seriesVersion: () => 0 } });
  const query = vi.spyOn(database, 'query');
  // A node without series counts as one series.
  const isRead = async (site: string, length: number) => {
    await clock.advance(1_000);
    query.mockClear();
    const nodes = Array.from({ length }, (_, place) => ({ id: `${site}${place}`, name: site }));
    await held.find(['load'], nodes, 0);
    return query.mock.calls.length > 0;
  };
  expect(await isRead('paris', 20_000)).toBe(true);
  expect(await isRead('lyon', 20_000)).toBe(true);
  expect(await isRead('paris', 20_000)).toBe(false);
  expect(await isRead('rome', 20_000)).toBe(true);
  expect(await isRead('paris', 20_000)).toBe(false);
  expect(await isRead('lyon', 20_000)).toBe(true);
});
