import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import grafana from '@/packs/grafana/collectors/grafana';
import { listenerBench } from '../../agent/collectors/listener/listener-bench';
import { packParameters } from '../../support/pack-parameters';

interface Source {
  readonly uid: string;
  readonly [key: string]: unknown;
}

interface Asked {
  readonly method: string | undefined;
  readonly path: string;
  readonly text: string;
}

/** The data source part of Grafana's documented HTTP API. */
class Grafana {
  readonly sources = new Map<string, Source>();
  readonly writes: string[] = [];

  answer({ method, path, text }: Asked): [status: number, body: object] {
    const uid = /^\/api\/datasources\/uid\/([\w-]+)$/.exec(path)?.[1] ?? '';
    const found = this.sources.get(uid);
    const isNew = method === 'POST' && path === '/api/datasources';
    if (!isNew && found === undefined) return [404, { message: 'Data source not found' }];
    if (method === 'GET') {
      return [200, { ...found, secureJsonData: undefined, secureJsonFields: {} }];
    }
    const source = JSON.parse(text) as Source;
    this.writes.push(`${method} ${source.uid}`);
    this.sources.set(source.uid, source);
    return [200, { datasource: source, message: 'Datasource written' }];
  }
}

async function grafanaApi(token: string) {
  const api = new Grafana();
  const server = createServer(async (request, response) => {
    const { method, url: path = '', headers } = request;
    let text = '';
    for await (const piece of request) text += piece;
    const isKnown = headers.authorization === `Bearer ${token}`;
    const [status, body] = isKnown
      ? api.answer({ method, path, text })
      : [401, { message: 'Invalid API key' }];
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return Object.assign(api, {
    url: `http://127.0.0.1:${port}`,
    [Symbol.dispose]: () => void server.close(),
  });
}

const given = (url: string) => ({
  url,
  token: 'glsa_1',
  server: 'http://ops.example.org:7788/',
  server_token: 'ours',
});

test('nothing is sent until a destination is configured', async () => {
  using bench = listenerBench(grafana, packParameters('grafana'));
  expect(await bench.run()).toMatchObject({ state: 'not-eligible' });
});

test('both data sources are created once and restored if modified', async () => {
  using api = await grafanaApi('glsa_1');
  using bench = listenerBench(grafana, packParameters('grafana', given(api.url)));
  expect(await bench.run()).toMatchObject({ state: 'ok', reason: '' });
  await bench.run();
  expect(api.writes).toEqual(['POST opsbro-graphite', 'POST opsbro-prometheus']);
  expect(api.sources.get('opsbro-graphite')).toMatchObject({
    name: 'OpsBro',
    type: 'graphite',
    url: 'http://ops.example.org:7788/api/graphite',
    access: 'proxy',
    basicAuth: true,
    secureJsonData: { basicAuthPassword: 'ours' },
  });
  const [uid, source] = [...api.sources][0] as [string, Source];
  api.sources.set(uid, { ...source, url: 'http://elsewhere' });
  await bench.run();
  expect(api.writes.slice(2)).toEqual(['PUT opsbro-graphite']);
  expect(bench.values()).toMatchObject({ 'grafana.data_sources': 2, 'grafana.written': 1 });
});

test('a new token is written although Grafana never returns the old one', async () => {
  using api = await grafanaApi('glsa_1');
  using bench = listenerBench(grafana, packParameters('grafana', given(api.url)));
  await bench.run();
  bench.use(packParameters('grafana', { ...given(api.url), server_token: 'new' }));
  await bench.run();
  expect(api.sources.get('opsbro-prometheus')).toMatchObject({
    secureJsonData: { basicAuthPassword: 'new' },
  });
});

test('missing settings and a rejected token are reported without secrets', async () => {
  using api = await grafanaApi('another');
  using bench = listenerBench(grafana, packParameters('grafana', given(api.url)));
  const refused = await bench.run();
  expect(refused).toMatchObject({
    state: 'missing-configuration',
    reason: 'Grafana returned HTTP 401',
  });
  expect(JSON.stringify([refused, bench.told])).not.toContain('glsa_1');
  bench.use(packParameters('grafana', { ...given(api.url), server: '' }));
  expect(await bench.run()).toMatchObject({ reason: 'parameter grafana.server is not set' });
});
