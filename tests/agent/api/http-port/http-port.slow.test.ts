import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { ROUTES } from '@/agent/api/local/local-routes';
import { makeCertificate } from '../../../support/test-certificate';
import { BuiltAgent, exitOf } from '../../cli/built-agent';
import { ask, freePort, startWith } from './port-rig';

const TOKEN = 'a-token:of-enough-characters';
const HOSTILE = '<script>alert("x")</script>';
const SOON = { timeout: 20_000 };

let built: BuiltAgent;
let port: number;
let data: string;
let gossip: string;

const get = (path: string, headers = {}) => ask({ port, path, auth: `any:${TOKEN}`, headers });
const post = (path: string, form: string) =>
  ask({ port, path, method: 'POST', auth: `any:${TOKEN}` }, form);

function file(name: string, content: string): string {
  writeFileSync(join(built.directory, name), content);
  return join(built.directory, name);
}

function logOf(directory: string): string {
  const folder = join(directory, 'log');
  return readdirSync(folder)
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('');
}

beforeAll(async () => {
  built = new BuiltAgent().build();
  built.collector('level', `return { kind: 'data', data: { value: 42 } };`);
  for (const name of ['a', 'b', 'c']) built.check(name, 'summary: Is told.\npassive: true\n');
  port = await freePort();
  gossip = `127.0.0.1:${await freePort()}`;
  ({ data } = await startWith(built, 'main', {
    name: 'web',
    groups: ['shop'],
    server: `ws://127.0.0.1:${await freePort()}`,
    gossip: { listen: gossip },
    http: { port, names: ['Web.example.org'], tokenFile: file('token', `${TOKEN}\n`) },
  }));
  const sample = { name: 'memory.phys_used', value: 37, atMs: Date.now() - 120_000 };
  await built.callAt(data, 'POST', '/v1/metrics', JSON.stringify(sample));
  await vi.waitUntil(async () => (await get('/metrics')).text.includes('level_value 42'), SOON);
});
afterAll(() => built.end());

describe('routes', () => {
  test('serves Graphite and Prometheus queries from URLs and forms', async () => {
    expect((await get('/version')).text).toBe('"1.1.8"\n');
    expect((await post('/metrics/find', 'query=web.*')).text).toContain('web.memory');
    expect((await get('/metrics/expand?query=web.memory.*')).text).toContain('phys_used');
    expect((await post('/render', 'target=web.memory.*&from=-1h')).text).toContain('[37,');
    expect((await get('/tags/autoComplete/tags')).text).toContain('"node"');
    expect((await post('/api/v1/query', 'query=memory_phys_used')).text).toContain('"37"');
    expect((await get('/list')).text).toContain('web.memory.phys_used');
    expect((await get('/_ui_list/web')).text).toContain('"memory"');
  });

  test('only the routes that read samples or scrape targets are served', async () => {
    const reached = new Set<string>();
    for (const route of ROUTES) {
      const paths = pathsOf(route.path);
      expect(paths.filter((path) => !route.path.test(path))).toEqual([]);
      for (const path of paths) {
        const heard = await ask({ port, path, method: route.method, auth: `any:${TOKEN}` });
        if (!heard.text.includes('This port serves')) reached.add(`${route.method} ${path}`);
      }
    }
    const graphite = [
      'render',
      'metric/find',
      'metrics/find',
      'metrics/expand',
      'functions',
      'version',
      'tags',
    ];
    const both = [...graphite, 'api/v1/x'].flatMap((path) => [`GET /${path}`, `POST /${path}`]);
    const lists = ['/metrics', '/list', '/list/x', '/_ui_list', '/_ui_list/x', '/v1/http-sd'];
    expect(reached).toEqual(new Set([...both, ...lists.map((path) => `GET ${path}`)]));
    expect(ROUTES.length).toBeGreaterThan(80);
  });

  test.each([
    '/list/../v1/settings',
    '/api/v1/../../v1/settings',
    '/tags/%2e%2e/v1%2fsettings',
    '//v1/settings',
    'http://localhost/v1/settings',
  ])('%s cannot reach another route', async (path) => {
    expect((await get(path)).status).toBe(404);
  });
});

describe('access control', () => {
  test('accepts the token only as a Bearer token or a password', async () => {
    const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });
    expect((await ask({ port, ...bearer(TOKEN) })).status).toBe(200);
    const wrong = [{}, bearer(''), bearer(TOKEN.slice(0, -1)), { auth: `any:${TOKEN}x` }];
    for (const given of wrong) {
      const { status, headers } = await ask({ port, path: '/metrics', ...given });
      expect([status, headers['www-authenticate']]).toEqual([401, 'Basic realm="OpsBro agent"']);
    }
  });

  test.each([
    ['localhost:80', 200],
    ['[::1]:80', 200],
    ['web.EXAMPLE.org', 200],
    ['evil.example', 403],
    ['127.0.0.1.evil.example', 403],
    ['evil.example@localhost', 403],
  ])('the host %s gets %i', async (host, status) => {
    expect((await get('/', { host })).status).toBe(status);
  });

  test('rejects oversized requests and closes idle connections', async () => {
    expect((await get('/', { cookie: 'x'.repeat(9_000) })).status).toBe(431);
    expect((await post('/render', 'x'.repeat(70_000))).text).toContain('larger than');
    expect(await text(connect(port, '127.0.0.1'))).toContain('408');
  }, 30_000);

  test('connections beyond 64 are closed immediately', async () => {
    const held = Array.from({ length: 64 }, () => connect(port, '127.0.0.1'));
    await Promise.all(held.map((socket) => once(socket, 'connect')));
    await expect(get('/version')).rejects.toThrow();
    for (const socket of held) socket.destroy();
    await expect.poll(async () => (await get('/version')).status, SOON).toBe(200);
  });
});

describe('status page', () => {
  test('shows the node, its server, its checks worst first, and its samples', async () => {
    for (const [name, state] of Object.entries({ a: 'ok', b: 'critical', c: 'warning' })) {
      await built.callAt(data, 'POST', `/v1/checks/${name}/result`, JSON.stringify({ state }));
    }
    const { text } = await get('/');
    expect(text).toMatch(/<h1>web<.*<li>shop<.*Server unreachable.*test\.b.*test\.c.*test\.a/s);
    for (const range of ['hour', 'day', 'year']) {
      const drawn = new RegExp(`Memory, last ${range}.*?class="line-0" d="M\\d.*?<b>37\\s%`, 's');
      expect((await get(`/?range=${range}`)).text).toMatch(drawn);
    }
  });

  test('reloads unless paused, and may load no other resource', async () => {
    const { text, headers } = await get('/');
    expect(text).toContain('<meta http-equiv="refresh" content="5">');
    expect((await get('/?paused')).text).not.toContain('http-equiv');
    const [, style = ''] = /<style>(.*)<\/style>/s.exec(text) ?? [];
    const hash = createHash('sha256').update(style).digest('base64');
    expect(headers['content-security-policy']).toContain(
      `default-src 'none'; style-src 'sha256-${hash}';`,
    );
  });

  test('escapes text from members and checks', async () => {
    const result = JSON.stringify({ state: 'ok', output: HOSTILE });
    await built.callAt(data, 'POST', '/v1/checks/a/result', result);
    const listen = `127.0.0.1:${await freePort()}`;
    await startWith(built, 'other', { name: HOSTILE, gossip: { listen, seeds: [gossip] } });
    await expect.poll(async () => (await get('/')).text, SOON).toContain('2 alive');
    const { text } = await get('/');
    expect(text).not.toContain('<script');
    expect(text.match(/&lt;script&gt;alert\(&quot;x/g)).toHaveLength(2);
  });
});

describe('listen address', () => {
  const alone = { gossip: { enabled: false } };

  test('listens beyond loopback with a token and TLS; the page reports a missing store', async () => {
    const validity = { validFromMs: Date.now() - 60_000, validToMs: Date.now() + 3_600_000 };
    const { cert, key } = await makeCertificate({ name: 'localhost', ...validity });
    const tls = { certificateFile: file('cert', cert), keyFile: file('key', key) };
    const tokenFile = file('token', TOKEN);
    const http = { port: await freePort(), address: '0.0.0.0', tokenFile, ...tls };
    const { child } = await startWith(built, 'tls', { ...alone, store: { enabled: false }, http });
    const call = { port: http.port, ca: cert, servername: 'localhost', auth: `:${TOKEN}` };
    await expect
      .poll(async () => (await ask(call)).text, SOON)
      .toMatch(/No server.*No gossip.*Local sample storage is unavailable/s);
    await expect(ask({ port: http.port })).rejects.toThrow();
    child.kill('SIGTERM');
    expect(await exitOf(child)).toBe(0);
  });

  test.each([
    ['no token', () => ({ address: '0.0.0.0' }), '0.0.0.0 is reachable from other hosts'],
    [
      'no TLS',
      () => ({ address: '::', tokenFile: file('token', TOKEN) }),
      'is reachable from other hosts',
    ],
    ['an empty token', () => ({ tokenFile: file('empty', '\n') }), 'Expected a token of 20'],
    ['a missing file', () => ({ tokenFile: '/no/such' }), 'Failed to read http.tokenFile'],
    ['a port that is taken', () => ({ port }), 'EADDRINUSE'],
  ])(
    'with %s the agent reports an error and runs without the port',
    async (title, given, sentence) => {
      const free = await freePort();
      const other = await startWith(built, title, { ...alone, http: { port: free, ...given() } });
      await expect.poll(() => logOf(other.data), SOON).toContain(sentence);
      await expect(ask({ port: free })).rejects.toThrow('ECONNREFUSED');
      expect((await built.callAt(other.data, 'GET', '/v1/agent')).status).toBe(200);
      other.child.kill('SIGKILL');
    },
  );
});

/** Paths that match a route pattern: each alternative, with `x` for parameters. */
function pathsOf({ source }: RegExp): string[] {
  const expand = (form: string): string[] => {
    const [group, inner = '', times] = /\((?:\?:)?([^()]*)\)(\?|\{0,\d\})?/.exec(form) ?? [];
    if (group === undefined) return [form];
    const choices = times?.startsWith('{') ? [''] : [...inner.split('|'), ...(times ? [''] : [])];
    return choices.flatMap((choice) => expand(form.replace(group, () => choice)));
  };
  const named = source.replace(/\[[^\]]+\][+*]/g, 'x').replaceAll('\\d+', '1');
  return expand(named.replace(/^\^|(\\\/\?)?\$$|\\/g, ''));
}
