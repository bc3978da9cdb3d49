import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseQuery } from '@/common/metrics/promql/parse-query';
import { SeriesByLabels } from '@/server/metrics/prometheus/labelled-series';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { addNamedNode, gauge } from '../graphite/fleet';
import { DAY_MS, frameOf, HOUR_MS, ingest, openStore } from '../storage/store-fixture';

let database: TestDatabase;
let store: SampleStore;
let index: SeriesByLabels;
const clock = new FakeClock();

beforeAll(async () => {
  database = await openTestDatabase();
  store = await openStore(database, { clock });
  index = new SeriesByLabels({ database, store, clock });
  await addNamedNode(database, { id: 'a1', name: 'web' });
  await addNamedNode(database, { id: 'b2', name: 'db' });
});
afterAll(async () => {
  await store.close();
  await database.close();
});

const disk = (mount: string) =>
  gauge(`disk.${mount}.free`, { metric: 'disk.free', labels: { mount } });

async function found(selector: string, sinceMs = clock.wallMs()) {
  const query = parseQuery(selector);
  if (query.kind !== 'selector') throw new Error(`${selector} is no selector`);
  return (await index.find(query.matchers, sinceMs)).map(
    ({ labels }) => `${labels.node} ${labels.mount}`,
  );
}

test('a series is found once announced, and by the new node name soon after a rename', async () => {
  await store.resolve(database, 'a1', [disk('/'), disk('/var')]);
  await store.resolve(database, 'b2', [disk('/')]);
  expect(await found('disk_free')).toEqual(['db /', 'web /', 'web /var']);
  expect(await found('disk_free{mount="/",node=~"d."}')).toEqual(['db /']);
  await store.resolve(database, 'b2', [disk('/srv')]);
  expect(await found('disk_free{node="db"}')).toEqual(['db /', 'db /srv']);
  await database.query(`UPDATE "Node" SET name = 'files' WHERE id = 'b2'`);
  await clock.advance(5_000);
  expect(await found('disk_free{node="db"}')).toEqual([]);
  expect(await found('disk_free{mount="/srv"}')).toEqual(['files /srv']);
});

test('a series that returns after days is found immediately if announced, or else on the next refresh', async () => {
  await addNamedNode(database, { id: 'd4', name: 'lab' });
  const of = (mount: string) => gauge(`nap.${mount}`, { metric: 'nap', labels: { mount } });
  const [, quiet = 0] = await store.resolve(database, 'd4', [of('/told'), of('/quiet')]);
  await clock.advance(3 * DAY_MS);
  expect(await found('nap')).toEqual([]);
  await store.resolve(database, 'd4', [of('/told')]);
  await clock.advance(60_000);
  expect(await found('nap')).toEqual(['lab /told']);
  await ingest(store, database, frameOf(clock.wallMs(), { [quiet]: 1 }));
  await store.seal();
  expect(await found('nap')).toEqual(['lab /quiet', 'lab /told']);
});

test('a series that ended before the range is omitted with its labels', async () => {
  await addNamedNode(database, { id: 'c3', name: 'shop' });
  const of = (mount: string, label: string) =>
    gauge(`job.${mount}`, { metric: 'job.seconds', labels: { mount, [label]: 'x' } });
  const [, srv = 0] = await store.resolve(database, 'c3', [of('/', 'old'), of('/srv', 'new')]);
  const startMs = clock.wallMs();
  clock.freeze(3 * DAY_MS);
  await ingest(store, database, frameOf(clock.wallMs(), { [srv]: 1 }));
  clock.freeze(2 * HOUR_MS);
  await store.seal();
  expect(await found('job_seconds')).toEqual(['shop /srv']);
  expect(await found('job_seconds', startMs)).toEqual(['shop /', 'shop /srv']);
  expect(await index.labels(clock.wallMs())).not.toContain('old');
  expect(await index.values('old', startMs)).toEqual(['x']);
  expect(await index.values('__name__', clock.wallMs())).toEqual(['job_seconds']);
});
