import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { basicFetch } from '@/agent/platform/basic-fetch';

const ENCODERS = { gzip: gzipSync, deflate: deflateSync, br: brotliCompressSync };

async function respond(request, response) {
  const [, route, value] = request.url.split('/');
  const body = await text(request);
  response.setHeader('connection', 'close');
  if (route === 'echo') {
    const { authorization, 'content-type': type } = request.headers;
    response.end(JSON.stringify({ method: request.method, body, authorization, type }));
  } else if (route === 'encoded')
    response.writeHead(200, { 'content-encoding': value }).end(ENCODERS[value]('plain'));
  else if (route === 'cut')
    response.writeHead(200, { 'content-length': 9 }).write('part', () => response.destroy());
  else if (route !== 'silent') {
    const location = { here: '/echo', away: `${origins[1]}/echo`, loop: request.url }[route];
    response.writeHead(Number(value), { 'Retry-After': '7', ...(location && { location }) }).end();
  }
}

const servers = [createServer(respond), createServer(respond)];
const origins = [];

beforeAll(async () => {
  for (const server of servers) {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    origins.push(`http://127.0.0.1:${server.address().port}`);
  }
});
afterAll(async () => {
  for (const server of servers) {
    server.closeAllConnections();
    await once(server.close(), 'close');
  }
});

const POST = {
  method: 'POST',
  body: 'été',
  headers: { Authorization: 'Bearer a', 'Content-Type': 'text/plain' },
};

async function outcome(send, path, request) {
  try {
    const response = await send(origins[0] + path, request);
    const { ok, status, url, headers } = response;
    const wait = [headers.get('Retry-After'), Object.fromEntries(headers)['retry-after']];
    return { ok, status, url, wait, text: await response.text() };
  } catch {
    return 'failed';
  }
}

test.for([
  ['/echo', {}],
  ['/echo', POST],
  ...[301, 302, 303, 307, 308].map((status) => [`/here/${status}`, POST]),
  ['/here/302', { ...POST, method: 'PUT' }],
  ['/here/302', { redirect: 'manual' }],
  ['/here/302', { redirect: 'error' }],
  ['/away/307', POST],
  ['/loop/302', {}],
  ['/status/204', {}],
  ['/status/302', {}],
  ['/status/429', {}],
  ...Object.keys(ENCODERS).map((name) => [`/encoded/${name}`, {}]),
  ['/cut', {}],
])('%s with %j has the result of the built-in fetch', async ([path, request]) => {
  expect(await outcome(basicFetch, path, request)).toEqual(await outcome(fetch, path, request));
});

test('a time limit and a refused connection are reported as by the built-in fetch', async () => {
  const signal = AbortSignal.timeout(20);
  await expect(basicFetch(`${origins[0]}/silent`, { signal })).rejects.toMatchObject({
    name: 'TimeoutError',
  });
  const closed = createServer().listen(0, '127.0.0.1');
  await once(closed, 'listening');
  const url = `http://127.0.0.1:${closed.address().port}/`;
  await once(closed.close(), 'close');
  await expect(basicFetch(url)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
});
