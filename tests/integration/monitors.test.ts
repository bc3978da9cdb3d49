import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { monitorText } from '@/common/monitoring/monitor-file';
import { admin, startTestServer, type TestServer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 60_000, interval: 200 };
const TEST_MS = 180_000;
const TOKEN = 'hush-7Qe';

let server: TestServer;
let fleet: SmallFleet;
let nodeId: string;
let url: string;
/** Requests by host and path. */
const received = new Map<string, string>();
const site = createServer(async (request, response) => {
  const { host, authorization } = request.headers;
  received.set(
    `http://${host}${request.url}`,
    `${request.method} ${authorization} ${await text(request)}`,
  );
  if (request.url === '/moved') response.writeHead(307, { location: `${elsewhere()}/new` }).end();
  else response.end('{"status":"UP"}');
});
const elsewhere = () => url.replace('127.0.0.1', 'localhost');
const api = () => server.as(admin);
const statusOf = (name: string) =>
  expect.poll(async () => (await api().monitors.get({ name })).status, WAIT);
const secured = (more = {}) =>
  ({
    type: 'http',
    target: `${url}/api`,
    bearer: `\${TOKEN}`,
    json: ['status = UP'],
    ...more,
  }) as const;

beforeAll(async () => {
  await once(site.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${site.address().port}`;
  server = await startTestServer();
  fleet = new SmallFleet(server);
  nodeId = await fleet.add('web-1');
  await api().monitors.save({ name: 'api', definition: secured(), secrets: { TOKEN } });
}, TEST_MS);

afterAll(async () => {
  site.close();
  await fleet?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
});

test(
  'a secret reaches its target and is in no table or response',
  async () => {
    await statusOf('api').toMatchObject({ state: 'ok' });
    expect(received.get(`${url}/api`)).toBe(`GET Bearer ${TOKEN} `);
    const detail = await api().monitors.get({ name: 'api' });
    expect(detail.storedSecrets).toEqual(['TOKEN']);
    expect(JSON.stringify(detail)).not.toContain(TOKEN);
    const tables = await server.database.query(
      'SELECT tablename FROM pg_tables WHERE schemaname = current_schema()',
    );
    expect(tables.rows).toContainEqual({ tablename: 'Secret' });
    for (const { tablename } of tables.rows) {
      const { rows } = await server.database.query(
        `SELECT 1 FROM "${tablename}" one WHERE one::text ~ $1`,
        [`${TOKEN}|${Buffer.from(TOKEN).toString('hex')}`],
      );
      expect(rows, tablename).toEqual([]);
    }
  },
  TEST_MS,
);

test.each([
  ['host', () => ({ target: `${elsewhere()}/api` })],
  ['path', () => ({ target: `${url}/echo` })],
  ['proxy', () => ({ proxy: elsewhere() })],
  ['Host header', () => ({ headers: ['Host: localhost'] })],
  ['body', () => ({ body: `comment=\${TOKEN}` })],
  ['verification', () => ({ verify: false })],
  ['probing node', () => ({ nodes: ['web-1'] })],
])('a changed %s needs the secret again', async (_, change) => {
  const edit = { name: 'api', definition: secured(change()) };
  await expect(api().monitors.test(edit)).rejects.toThrow('Enter the secret TOKEN again');
  await expect(api().monitors.save({ ...edit, replace: true })).rejects.toThrow(
    'Enter the secret TOKEN again',
  );
});

test('other edits keep the secret, and a clone does not get it', async () => {
  const definition = secured({ title: 'API', interval: '30s', tags: ['shop'] });
  await api().monitors.save({ name: 'api', definition, replace: true });
  expect(await api().monitors.test({ name: 'api', definition })).toMatchObject({ state: 'ok' });
  await expect(api().monitors.save({ name: 'copy', definition })).rejects.toThrow(
    'TOKEN is not set',
  );
});

test(
  'a new monitor has its secret for the first probe, and a name conflict does not replace it',
  async () => {
    const edit = { name: 'fresh', definition: secured({ target: `${url}/fresh` }) };
    await api().monitors.save({ ...edit, secrets: { TOKEN } });
    await statusOf('fresh').toMatchObject({ state: 'ok', recent: ['ok'] });
    await expect(api().monitors.save({ ...edit, secrets: { TOKEN: 'other' } })).rejects.toThrow(
      'already exists',
    );
    await api().monitors.test(edit);
    expect(received.get(`${url}/fresh`)).toContain(TOKEN);
    await api().monitors.remove({ name: 'fresh' });
  },
  TEST_MS,
);

test('a redirect carries no secret to another origin', async () => {
  const run = (more: object) =>
    api().monitors.test({
      definition: secured({ target: `${url}/moved`, ...more }),
      secrets: { TOKEN },
    });
  expect(await run({})).toMatchObject({ state: 'ok' });
  expect(await run({ body: `key=\${TOKEN}` })).toMatchObject({ state: 'critical' });
  expect(received.get(`${elsewhere()}/new`)).toBe('GET undefined ');
});

test(
  'a pushed file with another target is not probed until its secret is set',
  async () => {
    const { revision: base } = await api().packs.files({ scope: 'global' });
    const changes = [
      {
        path: 'monitors/targets/api.yaml',
        text: monitorText(secured({ target: `${url}/pushed` })),
      },
    ];
    await api().packs.push({ scope: 'global', base, reason: 'Move', changes });
    await statusOf('api').toMatchObject({ output: expect.stringContaining('TOKEN again') });
    expect(received.has(`${url}/pushed`)).toBe(false);
    await api().monitors.setSecrets({ name: 'api', secrets: { TOKEN: 'next' } });
    await statusOf('api').toMatchObject({ state: 'ok', output: 'HTTP 200' });
    await api().monitors.remove({ name: 'api' });
  },
  TEST_MS,
);

test(
  'a node lists the monitors that need it',
  async () => {
    await fleet.add('web-2');
    const options = [
      'name=by-name nodes=WEB-1',
      `name=by-id nodes=${nodeId}`,
      'name=both probes=2',
      'name=any',
      'name=other nodes=web-2',
    ];
    const { lines } = await api().monitors.import({
      text: options.map((one) => `${url} ${one}`).join('\n'),
    });
    expect((await api().monitors.dependingOn({ nodeId })).map(({ name }) => name)).toEqual([
      'both',
      'by-id',
      'by-name',
    ]);
    await api().monitors.removeMany({ names: lines.map(({ name }) => name) });
  },
  TEST_MS,
);

test(
  '2,000 monitors are accepted and filtered, and agents still apply the revision',
  async () => {
    const lines = Array.from(
      { length: 2_000 },
      (_, n) => `${url}/${n} name="Site ${n}" tags=t${n % 20} paused=yes`,
    );
    await expect(api().monitors.import({ text: `${lines[0]}\nnonsense` })).rejects.toThrow(
      'Line 2:',
    );
    expect(await api().monitors.list()).toEqual([]);
    await api().monitors.import({ text: lines.join('\n') });
    await expect(
      api().monitors.save({ name: 'more', definition: { type: 'http', target: url } }),
    ).rejects.toThrow('limit is 2000');

    const { names } = await api().monitors.page({ tag: 't7' });
    await api().monitors.setPaused({ names: [...names], paused: false });
    await expect
      .poll(async () => (await api().monitors.page({})).counts, WAIT)
      .toMatchObject({ up: 100, paused: 1_900 });
    const second = await api().monitors.page({ query: 'SITE', status: 'up', page: 1 });
    expect([second.rows.length, second.rows[0]?.title]).toEqual([50, 'Site 1007']);
    expect(received.has(`${url}/8`)).toBe(false);
    await expect
      .poll(() => api().packs.nodes({ scope: 'global' }), WAIT)
      .toMatchObject([{ status: 'applied' }, { status: 'applied' }]);
  },
  TEST_MS,
);
