import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CatalogueQuery, ExploreQuery } from '@/common/metrics/explore';
import { isPromql } from '@/common/metrics/target-language';
import {
  createExploreService,
  type ExploreService,
} from '@/server/metrics/explore/explore-service';
import { createGraphiteService } from '@/server/metrics/graphite/graphite-service';
import { createPrometheusService } from '@/server/metrics/prometheus/prometheus-service';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { addNamedNode, collect, gauge } from '../graphite/fleet';
import { openStore, START_MS } from '../storage/store-fixture';

const MOUNTS = ['/', '/srv/my.disk'].map((mount) =>
  gauge(`diskusage.${mount}.pct_used`, {
    ...{ metric: 'diskusage.pct_used', labels: { mount }, unit: 'percent', help: 'In use.' },
  }),
);

let database: TestDatabase;
let service: ExploreService;
let clock: FakeClock;

beforeAll(async () => {
  database = await openTestDatabase();
  clock = new FakeClock(START_MS + 60_000);
  const store = await openStore(database, { clock });
  const fleet = { store, database };
  for (const [index, name] of ['web', 'db'].entries()) {
    await addNamedNode(database, { id: name, name, enrolledAt: index });
    const [load = 0, ...disks] = await store.resolve(database, name, [
      gauge('loadaverage.load1', { unit: 'tasks' }),
      ...MOUNTS,
    ]);
    await collect(
      fleet,
      load,
      START_MS,
      [1, 3, null, 5, 7].map((value) => value && value + index),
    );
    for (const disk of disks) await collect(fleet, disk, START_MS, [50, 50, 50, 50, 50]);
  }
  await database.query(`UPDATE "Node" SET "memberOf" = '{shop}' WHERE id = 'web'`);
  service = createExploreService({
    database,
    clock,
    prometheus: createPrometheusService({ database, store, clock }),
    graphite: createGraphiteService({ database, store, clock }),
  });
});
afterAll(() => database.close());

function chart(targets: readonly string[], more: Partial<ExploreQuery> = {}) {
  const range = { fromMs: START_MS, toMs: START_MS + 50_000, points: 100 };
  return service.chart({ targets: [...targets], group: '', nodeId: '', ...range, ...more });
}

describe('the catalogue', () => {
  test('lists each metric once, with its label values and their positions in the name', async () => {
    const { metrics, nodes } = await service.catalogue({ group: '', nodeId: '' });
    expect(nodes).toBe(2);
    expect(metrics).toEqual([
      {
        ...{ metric: 'diskusage.pct_used', unit: 'percent', help: 'In use.', nodes: 2, series: 4 },
        words: ['diskusage', { label: 'mount' }, 'pct_used'],
        labels: {
          mount: [
            { value: '/', word: '_' },
            { value: '/srv/my.disk', word: '_srv_my_disk' },
          ],
        },
      },
      {
        ...{ metric: 'loadaverage.load1', unit: 'tasks', help: '', nodes: 2, series: 2 },
        ...{ words: ['loadaverage', 'load1'], labels: {} },
      },
    ]);
  });

  test('can be filtered by a group expression', async () => {
    const { metrics } = await service.catalogue({ group: 'shop', nodeId: '' });
    expect(metrics.map(({ nodes }) => nodes)).toEqual([1, 1]);
    await expect(service.catalogue({ group: 'shop &', nodeId: '' })).rejects.toThrow('expected');
  });

  test('omits series that ended before the range, unless requested', async () => {
    const metrics = async (more: Partial<CatalogueQuery>) =>
      (await service.catalogue({ group: '', nodeId: 'db', ...more })).metrics.map(
        ({ metric, series }) => `${metric} ${series}`,
      );
    const threeDaysMs = 3 * 86_400_000;
    await clock.advance(threeDaysMs);
    const days = Math.floor(clock.wallMs() / 86_400_000);
    await database.query(
      `UPDATE "Series" SET "liveDay" = $1 WHERE "nodeId" = 'db' AND metric = 'loadaverage.load1'`,
      [days],
    );
    const all = ['diskusage.pct_used 2', 'loadaverage.load1 1'];
    expect(await metrics({})).toEqual(['loadaverage.load1 1']);
    expect(await metrics({ sinceMs: START_MS })).toEqual(all);
    expect(await metrics({ sinceMs: 0 })).toEqual(all);
    await clock.advance(threeDaysMs);
    expect(await metrics({})).toEqual([]);
  });
});

describe('a chart', () => {
  test('has a line for each node, with gaps, the unit, and the nodes whose changes matter', async () => {
    const { series, nodeIds, intervalMs, stepMs, firstMs } = await chart(['*.loadaverage.load1']);
    expect([stepMs, intervalMs, firstMs]).toEqual([10_000, 10_000, START_MS]);
    expect(series.map(({ metric, unit, mean }) => [metric, unit, mean])).toEqual([
      ['db.loadaverage.load1', 'tasks', [2, 4, null, 6, 8]],
      ['web.loadaverage.load1', 'tasks', [1, 3, null, 5, 7]],
    ]);
    expect([...nodeIds].sort()).toEqual(['db', 'web']);
  });

  test('keeps the extremes that a mean hides', async () => {
    const { series, stepMs } = await chart(['web.loadaverage.load1'], { points: 2 });
    expect(stepMs).toBe(30_000);
    const [first] = series;
    expect([first?.mean[0], first?.min[0], first?.max[0]]).toEqual([2, 1, 3]);
  });

  test('includes only the selected nodes', async () => {
    const names = async (more: Partial<ExploreQuery>) =>
      (await chart(['*.loadaverage.load1'], more)).series.map(({ metric }) => metric);
    expect(await names({ group: '!shop' })).toEqual(['db.loadaverage.load1']);
    expect(await names({ nodeId: 'web' })).toEqual(['web.loadaverage.load1']);
  });

  test('reports an invalid target and draws the others', async () => {
    const { targets, targetOf, series } = await chart([
      'averageSeris(*.loadaverage.load1)',
      'averageSeries(*.loadaverage.load1)',
      'asPercent(*.loadaverage.load1, 10)',
    ]);
    expect(targets[0]?.problem).toContain('try averageSeries');
    expect(targetOf).toEqual([1, 2, 2]);
    expect(series.map(({ unit }) => unit)).toEqual(['tasks', 'percent', 'percent']);
  });
});

describe('PromQL', () => {
  test.each([
    ...['up', 'x*0.5', 'x > .5', 'x{a=~"b.*"}', 'sum(node_memory_MemFree_bytes)', 'rate(x[5m]'].map(
      (text) => [text, true],
    ),
    ...[
      'x{service.name="a"}',
      'x{a="b", k8s.pod.name!~"c"}',
      'sum by (service.name) (x)',
      'sum(x) WITHOUT (a, service.name)',
      'x / on(service.name) group_left(host.name) y',
      'x # see example.org',
    ].map((text) => [text, true]),
    ...['{a,b}.c', 'a.{b,c}', 'sum(by.{a,b}.c)', 'sortBy(a.b)', 'removeEmptySeries(on.b)'].map(
      (text) => [text, false],
    ),
    ...['*.a.b', 'web-1.a', 'web.404', 'sum(*.404)', 'threshold(1.5)', 'seriesByTag("name=a")'].map(
      (text) => [text, false],
    ),
  ])('%s is PromQL: %s', (text, expected) => {
    expect(isPromql(text)).toBe(expected);
  });

  test.each([
    [0, 50],
    [10, 40],
    [5, 35],
    [30, 50],
    [-20, 20],
  ])('has each sample in the same bucket as Graphite, from %d to %d s', async (from, to) => {
    const { series } = await chart(
      ['max_over_time(loadaverage_load1{node="web"}[10s])', 'web.loadaverage.load1'],
      { fromMs: START_MS + from * 1_000, toMs: START_MS + to * 1_000 },
    );
    // Graphite omits a bucket that begins before the range.
    const [ours = [], theirs = []] = series.map(({ mean }) => mean.slice(from % 10 && 1));
    expect(ours).toEqual(theirs);
  });

  test('is charted beside Graphite, for the selected nodes and with its unit', async () => {
    const { series, targets } = await chart(
      ['sum(diskusage_pct_used)', '*.loadaverage.load1', 'rate(x'],
      { group: 'shop' },
    );
    expect(series).toMatchObject([
      { unit: 'percent', mean: [100, 100, 100, 100, 100] },
      { metric: 'web.loadaverage.load1' },
    ]);
    expect(targets[2]?.problem).toMatch(/^Character \d+/);
  });
});
