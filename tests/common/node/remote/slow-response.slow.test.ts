import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer as createHttpServer, type RequestListener, type Server } from 'node:http';
import { createServer as createHttpsServer, globalAgent } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient } from 'opsbro/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { HOUR_MS } from '@/common/base/duration';
import { requestDirect } from '@/common/node/http-client';
import { requestServer } from '@/common/node/remote/request-server';
import { openSelfSignedCertificate } from '@/server/api/http/tls-self-signed';

/** Longer than the idle timeout of the global agents of Node.js. */
const DELAY_MS = 5_500;
const BODY = '{"result":{"data":{"json":{"name":"Ada"}}}}';
const token = 'opsk_secret';

const directory = mkdtempSync(join(tmpdir(), 'opsbro-slow-response-'));
const servers: Server[] = [];
let http: string;
let https: string;
let pin: string;

const respond: RequestListener = (_, response) => {
  const timer = setTimeout(() => response.end(BODY), DELAY_MS);
  response.on('close', () => clearTimeout(timer));
};

async function listen(scheme: string, server: Server): Promise<string> {
  servers.push(server.listen(0, 'localhost'));
  await once(server, 'listening');
  return `${scheme}://localhost:${(server.address() as AddressInfo).port}`;
}

beforeAll(async () => {
  const { key, cert, spkiPin } = await openSelfSignedCertificate(
    directory,
    ['localhost'],
    Date.now(),
  );
  pin = spkiPin;
  globalAgent.options.ca = cert;
  http = await listen('http', createHttpServer(respond));
  https = await listen('https', createHttpsServer({ key, cert }, respond));
});
afterAll(() => {
  delete globalAgent.options.ca;
  for (const server of servers) server.close().closeAllConnections();
  rmSync(directory, { recursive: true });
});

test.concurrent.each([
  ['HTTP', () => ({ url: http })],
  ['HTTPS with a trusted CA', () => ({ url: https })],
  ['HTTPS with a pin', () => ({ url: https, pin })],
])('a remote command waits for a slow response over %s', async (_, target) => {
  const request = { path: 'packs.preview', body: '{}', timeoutMs: HOUR_MS };
  expect((await requestServer({ ...target(), token }, request)).text).toBe(BODY);
});

test.concurrent.each([
  ['HTTP', () => ({ url: http })],
  ['HTTPS with a pin', () => ({ url: https, pin })],
])('the typed client waits for a slow response over %s', async (_, target) => {
  const client = createClient({ ...target(), token });
  expect(await client.auth.me.query()).toEqual({ name: 'Ada' });
  client.close();
});

test.concurrent("a caller's own time limits still apply", async () => {
  await expect(requestDirect(http, {}, { timeout: 100 })).rejects.toThrow('no response');
  await expect(requestDirect(http, { timeoutMs: 100 }, {})).rejects.toThrow('aborted');
});
