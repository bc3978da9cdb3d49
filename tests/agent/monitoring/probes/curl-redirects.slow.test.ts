// biome-ignore-all lint/suspicious/noTemplateCurlyInString: secret references
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { smallServer } from '../../../support/small-server';
import { makeCertificate } from '../../../support/test-certificate';
import { runMonitor } from './run-monitor';

interface Hop {
  readonly status: number;
  readonly location: string;
  readonly cookie?: string;
}

const COMPARED = ['host', 'accept', 'accept-language', 'x-tenant', 'content-type', 'authorization'];
let hops: readonly Hop[] = [];
let requests: Record<string, unknown>[] = [];

const site: RequestListener = async (request, response) => {
  const { method, url, headers, socket } = request;
  const hop = hops[requests.length];
  requests.push({
    at: `${method} ${socket.localPort} ${url?.toLowerCase()}`,
    sni: (socket as TLSSocket).servername || '',
    ...Object.fromEntries(COMPARED.map((name) => [name, headers[name]])),
    cookies: headers.cookie?.split('; ').sort(),
    body: await text(request),
    rest: headers['x-private'] ?? headers['x-session'],
  });
  const sent = hop && { location: hop.location, ...(hop.cookie && { 'set-cookie': hop.cookie }) };
  response.writeHead(hop?.status ?? 200, { ...sent, connection: 'close' }).end();
};

const validity = { validFromMs: Date.now() - 1_000, validToMs: Date.now() + 1e10 };
const shop = await makeCertificate({ name: 'shop.test', ...validity });
const folder = mkdtempSync(join(tmpdir(), 'opsbro-curl-'));
const [CA, BODY_FILE, BODY] = [join(folder, 'ca.pem'), join(folder, 'body'), '{"a":"é"}'];
writeFileSync(CA, shop.cert);
writeFileSync(BODY_FILE, BODY);
const servers = await Promise.all(
  [createServer(site), createServer(site), createTlsServer(shop, site)].map((server) =>
    smallServer((socket) => server.emit('connection', socket)),
  ),
);
afterAll(async () => {
  await Promise.all(servers.map((server) => server[Symbol.asyncDispose]()));
  rmSync(folder, { recursive: true });
});
const [plain, other, secure] = servers.map(({ port }) => port);
const ORIGINS = [
  `http://127.0.0.1:${plain}`,
  `http://localhost:${plain}`,
  `http://127.0.0.1:${other}`,
  `https://localhost:${secure}`,
];

/** The result of each client, with the requests that the sites received. */
async function both(target: string, options: object, flags: readonly string[]) {
  requests = [];
  const isUp = await new Promise((resolve) =>
    execFile('curl', ['-q', '-fsL', '-b', '', '--noproxy', '*', ...flags, target], (error) =>
      resolve(error === null),
    ),
  );
  const curl = { isUp, requests };
  requests = [];
  const result = await runMonitor({ type: 'http', target, ...options }, { P: 'hush' });
  return { curl, ours: { isUp: result.startsWith('ok'), requests } };
}

const anyHop = fc.record({
  status: fc.constantFrom(301, 302, 303, 307, 308),
  location: fc.oneof(
    fc.constantFrom(...ORIGINS).map((origin) => `${origin}/in/page`),
    fc.constantFrom(
      ...['/top', 'next', './next?a=1&b=%2F', '../up', '/in/../x/./y', '?page=2', '/x?a#part'],
      ...['/a b', '/caf\xc3\xa9', '/caf\xe9', '/%7Ea%20b', '/a;b,c', '/in//twice'],
      ...[`//localhost:${other}/x`, `HTTP://127.0.0.1:${plain}`],
    ),
  ),
  cookie: fc.constantFrom(
    ...['', 'a=1', 'a=2; Path=/', 'b=1; Path=/in', 'c=1; Domain=other.test'],
    ...['a=; Path=/; Max-Age=0', 'a=; Path=/; Expires=Thu, 01 Jan 2004 00:00:00 GMT'],
  ),
});
type Choice = [options: object, flags: string[]];
const anyMethod = fc.constantFrom<Choice>(
  [{}, []],
  [{ method: 'HEAD' }, ['-I']],
  [{ body: BODY }, ['-d', BODY]],
  [{ method: 'PUT', body: BODY }, ['-T', BODY_FILE, '-H', 'Expect:']],
);
const anyLogin = fc.constantFrom<Choice>(
  [{}, []],
  [{ user: 'me', password: '${P}' }, ['-H', `Authorization: Basic ${btoa('me:hush')}`]],
  [{ bearer: '${P}' }, ['-H', 'Authorization: Bearer hush']],
);
const anyHeaders = fc.subarray(['Accept: application/json', 'Accept-Language: fr', 'X-Tenant: a']);

const chain = fc.array(anyHop, { minLength: 1, maxLength: 4 });
const inputs = fc.tuple(fc.constantFrom(...ORIGINS), chain, anyMethod, anyLogin, anyHeaders);

// One test for each chain: a single long one could time out, and then disturb the others' requests.
test.for(await fc.sample(inputs, { numRuns: 80 }))(
  'redirect chain %# gives the same requests and result as curl',
  async ([origin, redirects, method, login, some]) => {
    hops = redirects;
    const headers = [...some, 'Content-Type: application/json'];
    const { curl, ours } = await both(
      `${origin}/in/start`,
      { ...method[0], ...login[0], headers, verify: false },
      ['-k', ...method[1], ...login[1], ...headers.flatMap((line) => ['-H', line])],
    );
    expect(ours).toEqual(curl);
  },
);

test.each([300, 304, 305, 306, 399])('HTTP %i is followed as in curl', async (status) => {
  hops = [{ status, location: '/next' }];
  const { curl, ours } = await both(`${ORIGINS[0]}/`, { body: BODY }, ['-d', BODY]);
  expect(ours).toEqual(curl);
});

test.each([0, 1, 2, 3])('a Host header follows a redirect as in curl (%i)', async (index) => {
  const origin = ORIGINS[index] ?? '';
  // curl 7.88 also sends this cookie to other hosts.
  const cookie = origin.includes('localhost') ? 'a=1; Domain=shop.test' : '';
  hops = [
    { status: 302, location: '/a', cookie },
    { status: 302, location: `${origin}/b` },
  ];
  const options = { headers: ['Host: shop.test'], verify: false };
  const { curl, ours } = await both(`${ORIGINS[1]}/`, options, ['-k', '-H', 'Host: shop.test']);
  expect(ours).toEqual(curl);
});

test.each([
  ['127.0.0.1', { servername: 'shop.test' }, 'shop.test', true],
  ['localhost', { servername: 'Shop.test' }, 'shop.test', true],
  ['127.0.0.1', { servername: 'other.test' }, 'other.test', false],
  ['127.0.0.1', { headers: [`Host: shop.test:${secure}`] }, 'shop.test', true],
  ['127.0.0.1', { headers: [`Host: other.test:${secure}`] }, 'other.test', false],
  ['127.0.0.1', {}, '127.0.0.1', false],
  ['localhost', { headers: ['Host: shop.test'] }, 'localhost', false],
])('%s with %j is curl --connect-to for %s', async (host, options, name, isUp) => {
  const location = 'servername' in options ? `https://${name}:${secure}/next` : '/next';
  hops = [{ status: 302, location }];
  const { curl, ours } = await both(
    `https://${name}:${secure}/`,
    { ...options, target: `https://${host}:${secure}/`, ca: CA, bearer: '${P}' },
    ['--cacert', CA, '--connect-to', '::127.0.0.1:', '-H', 'Authorization: Bearer hush'],
  );
  expect(ours).toEqual(curl);
  expect(ours.isUp).toBe(isUp);
});

test.each([
  'X-Private: ${P}',
  'Accept: ${P}',
  'Cookie: id=hush',
  'X-Session: hush',
  'X-Private: Bearer hush',
  'X-Private: hush0123456789abcdef',
])('unlike in curl, %s stays on its origin', async (header) => {
  hops = ORIGINS.toReversed().map((origin) => ({ status: 307, location: `${origin}/` }));
  requests = [];
  const options = { target: ORIGINS[0], headers: [header], verify: false };
  await runMonitor({ type: 'http', ...options }, { P: 'hush' });
  const isSent = requests.map((one) => JSON.stringify(one).includes('hush'));
  expect(isSent).toEqual([true, false, false, false, true]);
});
