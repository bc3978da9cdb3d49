import { afterAll, beforeAll, expect, test } from 'vitest';
import { MetricNames } from '@/server/metrics/graphite/metric-names';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { DAY_MS, openStore } from '../storage/store-fixture';
import { addNamedNode, gauge } from './fleet';

let database: TestDatabase;
let store: SampleStore;
let names: MetricNames;
const clock = new FakeClock();

beforeAll(async () => {
  database = await openTestDatabase();
  store = await openStore(database, { clock });
  names = new MetricNames({ database, store, clock });
  await addNamedNode(database, { id: 'ffff', name: 'web', enrolledAt: 1 });
  await addNamedNode(database, { id: 'aaaaaaaaaaaa', name: 'web', enrolledAt: 2 });
  await addNamedNode(database, { id: 'bbbb', name: 'idle' });
  await store.resolve(database, 'ffff', [gauge('load.load1'), gauge('load')]);
  await store.resolve(database, 'aaaaaaaaaaaa', [gauge('load.load1')]);
});
afterAll(async () => {
  await store.close();
  await database.close();
});

async function find(pattern: string, sinceMs = clock.wallMs()): Promise<string[]> {
  const found = await names.find(pattern, { sinceMs, countMax: 100 });
  return found.map(({ name, source }) => (source === undefined ? `${name}.` : name));
}

test('the older of two same-named nodes keeps the plain name, and nodes without metrics are omitted', async () => {
  expect(await find('*')).toEqual(['web.', 'web_aaaaaaaa.']);
  expect(await find('web.load.*')).toEqual(['web.load.load1']);
  expect(await find('web*.load.load1')).toEqual(['web.load.load1', 'web_aaaaaaaa.load.load1']);
});

test('a segment can be both a metric and a branch', async () => {
  expect(await find('web.*')).toEqual(['web.load', 'web.load.']);
});

test('new series are found immediately, and colliding names stay distinct', async () => {
  expect(await find('web.disk.*')).toEqual([]);
  const disks = ['/srv/a b', '/srv/a_b'].map((mount) =>
    gauge(`disk.${mount}`, { metric: 'disk', labels: { mount } }),
  );
  const [, second] = await store.resolve(database, 'ffff', disks);
  expect(await find('web.disk.*')).toEqual(['web.disk._srv_a_b', `web.disk._srv_a_b_${second}`]);
});

test('a node that is deleted is gone', async () => {
  await addNamedNode(database, { id: 'cccc', name: 'gone' });
  await store.resolve(database, 'cccc', [gauge('load.load1')]);
  expect(await find('gone.load.*')).toEqual(['gone.load.load1']);
  await database.query(`DELETE FROM "Node" WHERE id = 'cccc'`);
  store.forget('cccc');
  expect(await find('gone.load.*')).toEqual([]);
});

test('series that ended before the range are omitted with their branches', async () => {
  await addNamedNode(database, { id: 'dddd', name: 'shop' });
  await store.resolve(database, 'dddd', [gauge('old.jobs'), gauge('cpu.user')]);
  const startMs = clock.wallMs();
  clock.freeze(3 * DAY_MS);
  await store.resolve(database, 'dddd', [gauge('cpu.user'), gauge('cpu.system')]);
  expect(await find('shop.*')).toEqual(['shop.cpu.']);
  expect(await find('shop.*', startMs)).toEqual(['shop.cpu.', 'shop.old.']);
  expect(await find('shop.*', 0)).toEqual(['shop.cpu.', 'shop.old.']);
});

test('a result over the size limit is rejected', async () => {
  await expect(names.find('*.load.*', { sinceMs: 0, countMax: 1 })).rejects.toThrow(
    '*.load.* matches more than 1 metrics',
  );
});
