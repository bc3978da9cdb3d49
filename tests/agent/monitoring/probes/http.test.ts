import { createServer, type RequestListener } from 'node:http';
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { smallServer } from '../../../support/small-server';
import { runMonitor } from './run-monitor';

async function monitor(listener: RequestListener, options = {}) {
  const site = createServer(listener);
  await using server = await smallServer((socket) => site.emit('connection', socket));
  return await runMonitor({ type: 'http', target: `http://127.0.0.1:${server.port}`, ...options });
}

const contains = 'café 5 €';
const latin = (head = '', euro = '\x80') => Buffer.from(`${head}café 5 ${euro}`, 'latin1');

test.each([
  ['gzip', gzipSync(contains), /^ok/],
  ['X-GZIP', gzipSync(contains), /^ok/],
  ['deflate', deflateSync(contains), /^ok/],
  ['deflate', deflateRawSync(contains), /^ok/],
  ['br', brotliCompressSync(contains), /^ok/],
  ['gzip, br', brotliCompressSync(gzipSync(contains)), /^ok/],
  ['none', contains, /^ok/],
  ['gzip', '', /^critical.*does not contain/],
  ['gzip', contains, /^critical.*cannot decode/],
  ['gzip, gzip', gzipSync(gzipSync(Buffer.alloc(20e6))), /^critical.*first 1 MiB/],
])('content encoding %s (%#)', async (encoding, body, result) => {
  const headers = { 'content-encoding': encoding };
  expect(await monitor((_, out) => out.writeHead(200, headers).end(body), { contains })).toMatch(
    result,
  );
});

test.each([
  ['text/html; charset=ISO-8859-1', latin()],
  ['text/html;Charset="iso-8859-15"', latin('', '\xa4')],
  ['text/html', latin('<meta charset=iso-8859-15>', '\xa4')],
  ['text/xml', latin('<?xml version="1.0" encoding="iso-8859-15"?>', '\xa4')],
  ['text/html', latin()],
  ['text/html; charset=utf-8', Buffer.from(`\ufeff${contains}`, 'utf16le')],
  ['text/html; charset=invalid', contains],
])('character set of %s (%#)', async (type, body) => {
  const headers = { 'content-type': type };
  expect(await monitor((_, out) => out.writeHead(200, headers).end(body), { contains })).toMatch(
    /^ok/,
  );
});

test.each([
  [200, 'text/event-stream', {}, /^ok/],
  [200, 'multipart/x-mixed-replace; boundary=a', {}, /^ok/],
  [200, 'text/event-stream', { contains }, /^ok/],
  [200, 'text/plain', { timeout: '1s' }, /^ok/],
  [200, 'text/event-stream', { contains: 'other', timeout: '300ms' }, /^critical/],
  [503, 'text/event-stream', { contains: 'other' }, /^critical.*HTTP 503/],
])('an endless %i response of type %s with %j', async (status, type, options, result) => {
  const bytes = Buffer.from(contains);
  const stream: RequestListener = (_, out) => {
    let sent = 0;
    out.writeHead(status, { 'content-type': type });
    const timer = setInterval(() => out.write(Buffer.of(bytes[sent++ % bytes.length] ?? 0)), 5);
    out.on('close', () => clearInterval(timer));
  };
  expect(await monitor(stream, options)).toMatch(result);
});

test('a page that stalls is down', async () => {
  expect(await monitor((_, out) => out.write('<html>'), { timeout: '300ms' })).toMatch(
    /^critical.*timed out/,
  );
});

test('a truncated page is down although it contains the text', async () => {
  const head = 'HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: 999\r\n\r\n';
  const raw = Buffer.concat([Buffer.from(head), gzipSync(contains)]);
  expect(await monitor(({ socket }) => socket.end(raw), { contains })).toMatch(/^critical/);
});

test.each([
  ['id=1; HttpOnly', 'id=1'],
  ['id=1; Path=/home', 'id=1'],
  ['id=1; Path=/ho', undefined],
  ['id=1; Secure', undefined],
  ['id=1; Max-Age=0', undefined],
  ['id=1; Domain=other.test', undefined],
])('after a redirect that sets %s, the cookie is %s', async (cookie, sent) => {
  const received: unknown[] = [];
  await monitor(({ url, headers }, out) => {
    received.push(headers.cookie);
    out.writeHead(url === '/' ? 302 : 200, { location: '/home', 'set-cookie': cookie }).end();
  });
  expect(received).toEqual([undefined, sent]);
});

test.each([
  ['Content-Length: 2\r\nContent-Length: 2', 'Duplicate Content-Length'],
  ['X Bad : a', 'Invalid header token'],
  ['Content-Length: two', 'Invalid character in Content-Length'],
])('the header %j is reported as an invalid response', async (header, reason) => {
  const response = `HTTP/1.1 200 OK\r\n${header}\r\n\r\nok`;
  await using site = await smallServer((socket) => socket.once('data', () => socket.end(response)));
  const target = `http://127.0.0.1:${site.port}/`;
  expect(await runMonitor({ type: 'http', target })).toContain(
    `${target} sent an invalid HTTP response: ${reason}`,
  );
});

test.each([
  ['{\n  "status": "ok"\n}', '"status":"ok"', /^ok/],
  ['{"status": "ok"}', '"status": "ok"', /^ok/],
  ['{"name": "caf\\u00e9"}', 'café', /^ok/],
  ['{"status": "not ok"}', '"status":"ok"', /^critical/],
  ['<p>"status": "ok"</p>', '"status":"ok"', /^critical/],
  ['{"text": "a b"}', 'ab', /^critical/],
])('%j searched for %j', async (body, wanted, result) => {
  expect(await monitor((_, response) => response.end(body), { contains: wanted })).toMatch(result);
});
