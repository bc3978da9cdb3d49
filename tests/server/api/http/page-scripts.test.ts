import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, get, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { sendCompressed } from '@/server/api/http/page-scripts';

const SCRIPT = 'console.log("a page");'.repeat(50);
const directory = mkdtempSync(join(tmpdir(), 'opsbro-pages-'));
const chunks = join(directory, '.next/static/chunks');
mkdirSync(chunks, { recursive: true });
for (const name of ['one.js', 'late.js']) writeFileSync(join(chunks, name), SCRIPT);
writeFileSync(join(chunks, 'one.js.br'), brotliCompressSync(SCRIPT));
writeFileSync(join(directory, '.next/secret.br'), 'secret');

const handler = sendCompressed(directory, (_, response) => void response.end('by Next'));
const server = createServer((request, response) => void handler(request, response));
beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
afterAll(() => {
  server.close();
  rmSync(directory, { recursive: true });
});

function ask(path: string, encoding: string) {
  const { port } = server.address() as AddressInfo;
  const headers = { 'accept-encoding': encoding };
  return new Promise<{ headers: IncomingHttpHeaders; body: Buffer }>((resolve, reject) => {
    get({ port, path, headers, host: '127.0.0.1', agent: false }, async (answer) => {
      const parts: Buffer[] = [];
      for await (const part of answer) parts.push(part as Buffer);
      resolve({ headers: answer.headers, body: Buffer.concat(parts) });
    }).on('error', reject);
  });
}

test.each(['gzip, deflate, br, zstd', 'br;q=0.5'])(
  'a browser that accepts %s gets a precompressed, immutable script',
  async (encoding) => {
    const { headers, body } = await ask('/_next/static/chunks/one.js?v=1', encoding);
    expect(brotliDecompressSync(body).toString()).toBe(SCRIPT);
    expect(headers).toMatchObject({
      'content-encoding': 'br',
      'content-type': 'application/javascript; charset=UTF-8',
      'cache-control': 'public, max-age=31536000, immutable',
      vary: 'Accept-Encoding',
      'content-security-policy': "default-src 'none'",
    });
  },
);

test.each([
  ['/_next/static/chunks/one.js', 'gzip'],
  ['/_next/static/chunks/one.js', 'br;q=0'],
  ['/_next/static/chunks/two.js', 'br'],
  ['/_next/static/chunks/../../secret', 'br'],
  ['/', 'br'],
])('%s with accepted encoding %s is passed to Next', async (path, encoding) => {
  expect((await ask(path, encoding)).body.toString()).toBe('by Next');
});

test('a script is passed to Next until its compressed copy appears', async () => {
  const path = '/_next/static/chunks/late.js';
  expect((await ask(path, 'br')).body.toString()).toBe('by Next');
  writeFileSync(join(chunks, 'late.js.br'), brotliCompressSync(SCRIPT));
  expect(brotliDecompressSync((await ask(path, 'br')).body).toString()).toBe(SCRIPT);
});
