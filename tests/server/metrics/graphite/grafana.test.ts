import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { apiToken } from '../../../support/api-token';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { startTestServer, type TestServer } from '../../../support/test-server';
import { HOUR_MS, openStore, START_MS } from '../storage/store-fixture';
import { addNamedNode, collect, gauge } from './fleet';

const NOW_MS = START_MS + HOUR_MS;
const NOW = NOW_MS / 1_000;

let database: TestDatabase;
let server: TestServer;
let token: string;

beforeAll(async () => {
  database = await openTestDatabase();
  const clock = new FakeClock(NOW_MS);
  const store = await openStore(database, { clock });
  const fleet = { store, database };
  await addNamedNode(database, { id: 'a1', name: 'web' });
  await addNamedNode(database, { id: 'b2', name: 'db1.example.org' });
  const [user = 0, system = 0] = await store.resolve(database, 'a1', [
    gauge('cpu.user'),
    gauge('cpu.system'),
    gauge('uptime'),
  ]);
  const [other = 0] = await store.resolve(database, 'b2', [gauge('cpu.user')]);
  const fromMs = NOW_MS - 60_000;
  await collect(fleet, user, fromMs, [1, 2, null, 4, 5, 6]);
  await collect(fleet, system, fromMs, [10, 20, 30, 40, 50, 60]);
  await collect(fleet, other, fromMs, [100, 100, 100, null, 100, 100]);
  await store.close();
  server = await startTestServer({ database, clock });
  token = await apiToken(server, ['metrics:read']);
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await database.close();
});

/** Sends a form like Grafana's backend, with basic auth if the data source has it. */
function ask(path: string, form?: string, password = token): Promise<Response> {
  const authorization = `Basic ${Buffer.from(`grafana:${password}`).toString('base64')}`;
  const type = { 'content-type': 'application/x-www-form-urlencoded' };
  return fetch(`${server.url}/api/graphite/${path}`, {
    method: form === undefined ? 'GET' : 'POST',
    headers: { authorization, 'user-agent': 'Grafana/11.2.0', ...(form !== undefined && type) },
    ...(form !== undefined && { body: form }),
  });
}

async function render(form: string) {
  const response = await ask('render', form);
  expect(response.status).toBe(200);
  return response.json();
}

describe('Grafana’s Graphite source', () => {
  test('passes its health check', async () => {
    const form = `format=json&from=${NOW - 3_600}&maxDataPoints=100&target=constantLine%28100%29&until=${NOW}`;
    expect(await render(form)).toEqual([
      {
        target: '100',
        tags: { name: '100' },
        datapoints: [
          [100, NOW - 3_600],
          [100, NOW - 1_800],
          [100, NOW],
        ],
      },
    ]);
  });

  test('finds metrics segment by segment, in both request formats', async () => {
    const find = async (query: string) => {
      const found = await (
        await ask(`metrics/find?from=${NOW - 60}&until=${NOW}`, `query=${query}`)
      ).json();
      return found.map(({ text, expandable }: { text: string; expandable: number }) => [
        text,
        expandable,
      ]);
    };
    expect(await find('*')).toEqual([
      ['db1_example_org', 1],
      ['web', 1],
    ]);
    expect(await find('web.*')).toEqual([
      ['cpu', 1],
      ['uptime', 0],
    ]);
    expect(await find('{web,db1_example_org}.cpu.*')).toEqual([
      ['user', 0],
      ['system', 0],
    ]);
    expect(await find(encodeURIComponent('web.cpu.s*'))).toEqual([['system', 0]]);
    const older = await ask('metrics/find?query=web.cpu.user');
    expect(await older.json()).toEqual([
      { text: 'user', id: 'web.cpu.user', allowChildren: 0, expandable: 0, leaf: 1 },
    ]);
  });

  test('expands a pattern to whole names, for its variables', async () => {
    const response = await ask(
      `metrics/expand?from=-1h&query=${encodeURIComponent('*.cpu.user')}&until=now`,
    );
    expect(await response.json()).toEqual({
      results: ['db1_example_org.cpu.user', 'web.cpu.user'],
    });
  });

  test('gets samples as they were collected, with gaps as null', async () => {
    // Image parameters, as in a copied URL, are ignored.
    const form =
      'target=web.cpu.user&from=-1min&until=now&format=json&maxDataPoints=1200&width=800&title=x';
    const [{ target, datapoints }] = await render(form);
    expect(target).toBe('web.cpu.user');
    expect(datapoints).toEqual([
      [2, NOW - 50],
      [null, NOW - 40],
      [4, NOW - 30],
      [5, NOW - 20],
      [6, NOW - 10],
      [null, NOW],
    ]);
  });

  test('gets several targets with nested functions, wildcards and braces', async () => {
    const targets = [
      'aliasByNode(scale(*.cpu.{user,system}, 2), 0, 2)',
      "alias(sumSeries(*.cpu.user), 'all')",
      'aliasSub(web.cpu.user,"(^.*$)","\\1 A")',
    ];
    const form = new URLSearchParams(targets.map((target) => ['target', target]));
    const found = await render(`${form}&from=-40s&until=-10s&format=json&maxDataPoints=500`);
    expect(
      found.map(({ target, datapoints }: { target: string; datapoints: number[][] }) => [
        target,
        ...datapoints.map(([value]) => value),
      ]),
    ).toEqual([
      ['db1_example_org.user', null, 200, 200],
      ['web.system', 80, 100, 120],
      ['web.user', 8, 10, 12],
      ['all', 4, 105, 106],
      ['web.cpu.user A', 4, 5, 6],
    ]);
  });

  test('gets no more points than it has pixels, averaged or as consolidateBy says', async () => {
    const form = 'target=web.cpu.system&target=consolidateBy(web.cpu.system,"max")';
    const found = await render(`${form}&from=-1min&until=-10s&format=json&maxDataPoints=3`);
    expect(found.map(({ datapoints }: { datapoints: unknown }) => datapoints)).toEqual([
      [
        [35, NOW - 40],
        [55, NOW - 20],
      ],
      [
        [40, NOW - 40],
        [60, NOW - 20],
      ],
    ]);
  });

  test('gets a menu of functions', async () => {
    const functions = await (await ask('functions')).json();
    expect(Object.keys(functions).length).toBe(51);
    expect(functions.movingAverage).toMatchObject({
      group: 'Calculate',
      params: [
        { name: 'seriesList', type: 'seriesList', required: true },
        { name: 'windowSize', type: 'intOrInterval', required: true },
        { name: 'xFilesFactor', type: 'float', required: false },
      ],
    });
  });

  test('gets CSV too', async () => {
    const response = await ask('render?target=web.cpu.user&from=-50s&until=-30s&format=csv');
    expect(response.headers.get('content-type')).toBe('text/csv; charset=utf-8');
    expect(await response.text()).toBe(
      'web.cpu.user,2026-01-01 00:59:20,\r\nweb.cpu.user,2026-01-01 00:59:30,4\r\n',
    );
  });
});

describe('unsupported input is rejected with its name and position', () => {
  test.each([
    [
      'render',
      'target=web.cpu.user&target=scale(holtWinters(web.cpu.user),2)&format=json',
      'Target 2, character 7: Unknown function holtWinters',
    ],
    [
      'render',
      'target=summarize(web.cpu.user,"5m")&format=json',
      'Target 1, character 24: summarize: expected "intervalString" to be a duration such as',
    ],
    ['render', 'target=web.cpu.user', 'Expected format=json, format=csv or format=svg, found none'],
    ['render', 'target=web.cpu.user&format=png', 'found png'],
    ['render', 'target=web.cpu.user&format=json&from=tomorrow', 'Expected from to be now'],
    ['render', 'target=web.cpu.user&format=json&template[x]=1', 'template[x]=1 is not supported'],
    ['render', 'format=json', 'Expected a target'],
    ['metrics/find', 'query=', 'Expected a query'],
  ])('%s %s', async (path, form, sentence) => {
    const response = await ask(path, form);
    expect(response.status).toBe(400);
    expect(await response.text()).toContain(sentence);
  });

  test('an unknown resource is not found', async () => {
    const response = await ask('events/get_data?from=-1h');
    expect(response.status).toBe(404);
  });
});

describe('a token is needed', () => {
  test('as a bearer token or password, with permission to read metrics', async () => {
    const url = `${server.url}/api/graphite/metrics/find?query=*`;
    expect((await fetch(url)).status).toBe(401);
    expect((await ask('functions', undefined, 'guess')).status).toBe(401);
    expect((await fetch(url, { headers: { authorization: `Bearer ${token}` } })).status).toBe(200);
    const other = await apiToken(server, ['nodes:read']);
    const refused = await ask('functions', undefined, other);
    expect(refused.status).toBe(403);
    expect(await refused.text()).toContain('lacks the scope metrics:read');
  });
});

/** Requests from the query editor and variables when metrics are selected by tags. */
describe('Grafana’s Graphite source with tags', () => {
  const json = async (path: string) => (await ask(path)).json();
  const expr = encodeURIComponent;

  test('completes tags and their values', async () => {
    const range = `from=${NOW - 3_600}&until=${NOW}`;
    expect(await json(`tags/autoComplete/tags?${range}&limit=100&tagPrefix=n`)).toEqual([
      'name',
      'node',
    ]);
    const values = `tags/autoComplete/values?${range}&limit=100&tag=node`;
    expect(await json(`${values}&expr=${expr('name=cpu_system')}`)).toEqual(['web']);
    expect(await json(`${values}&valuePrefix=db`)).toEqual(['db1.example.org']);
    expect(await json('tags')).toEqual(expect.arrayContaining([{ tag: 'name' }, { tag: 'node' }]));
    expect(await json('tags/node')).toEqual({
      tag: 'node',
      values: [{ value: 'db1.example.org' }, { value: 'web' }],
    });
  });

  test('finds and renders series by tags, within functions too', async () => {
    const found = `tags/findSeries?expr=${expr('name=~cpu')}&expr=${expr('node!=web')}`;
    expect(await json(found)).toEqual(['cpu_user;node=db1.example.org']);
    const target = `aliasByTags(seriesByTag('name=cpu_user', 'node=~w'), 'node')`;
    const form = `target=${expr(target)}&from=-1min&until=now&format=json&maxDataPoints=1200`;
    const [{ target: name, tags, datapoints }] = await render(form);
    expect([name, tags]).toEqual(['web', { name: 'cpu_user', node: 'web' }]);
    expect(datapoints[0]).toEqual([2, NOW - 50]);
  });

  test('gets an error that explains an invalid tag', async () => {
    const target = expr(`seriesByTag('node!=web')`);
    const response = await ask('render', `target=${target}&format=json`);
    expect([response.status, await response.text()]).toEqual([
      400,
      'Target 1, character 1: Expected a tag that has a value, such as "name=cpustats_user".\n',
    ]);
  });
});

test('images are rendered as SVG', async () => {
  const response = await ask('render?target=web.cpu.*&from=-1min&format=svg&width=600&title=CPU');
  expect(response.headers.get('content-type')).toBe('image/svg+xml');
  const svg = await response.text();
  expect(svg).toMatch(/^<svg [^>]*width="600".*web\.cpu\.user.*<\/svg>$/s);
  const png = await ask('render?target=web.cpu.*&format=png');
  expect(await png.text()).toMatch(/^Expected format=json, format=csv or format=svg, found png/);
});
