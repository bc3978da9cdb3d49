import { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { describe, expect, test } from 'vitest';
import { createHostRule, isSameOrigin } from '@/server/api/http/origin';

describe('allowed host names', () => {
  const hosts = createHostRule(['Ops.example.org']);

  test.each([
    'localhost',
    'localhost:7788',
    '127.0.0.1:7788',
    '[::1]:7788',
    '10.1.2.3',
    'ops.example.org:80',
  ])('include %s', (host) => expect(hosts.allows(host)).toBe(true));

  test.each([
    undefined,
    '',
    'evil.example',
    'localhost.evil.example',
    'evil@localhost',
    'ops.example.org.evil',
    'a b',
    'localhost/x',
  ])('exclude %j, which could be DNS rebinding', (host) => expect(hosts.allows(host)).toBe(false));
});

describe('a same-origin request', () => {
  const host = '127.0.0.1:7788';

  test('matches the scheme, host and port exactly', () => {
    expect(isSameOrigin('http://127.0.0.1:7788', host, 'http:')).toBe(true);
    expect(isSameOrigin('https://ops.example.org', 'ops.example.org', 'https:')).toBe(true);
  });

  test('cannot mix HTTP and HTTPS', () => {
    expect(isSameOrigin('http://ops.example.org', 'ops.example.org', 'https:')).toBe(false);
    expect(isSameOrigin('https://ops.example.org', 'ops.example.org', 'http:')).toBe(false);
  });

  test('uses the scheme of the listener or of a configured proxy', () => {
    const plain = new Socket();
    const encrypted = new TLSSocket(new Socket());
    const asks = (origin: string, socket: Socket) => ({
      headers: { origin, host: 'ops.example.org' },
      socket,
    });
    const rule = createHostRule(['ops.example.org']);
    expect(rule.isOwnPage(asks('https://ops.example.org', encrypted))).toBe(true);
    expect(rule.isOwnPage(asks('http://ops.example.org', encrypted))).toBe(false);
    expect(rule.isOwnPage(asks('http://ops.example.org', plain))).toBe(true);
    expect(rule.isOwnPage(asks('https://ops.example.org', plain))).toBe(false);
    const behind = createHostRule(['ops.example.org'], 'https://ops.example.org');
    expect(behind.isOwnPage(asks('https://ops.example.org', plain))).toBe(true);
    expect(behind.isOwnPage(asks('http://ops.example.org', plain))).toBe(false);
    const local = { headers: { origin: 'http://127.0.0.1:7788', host }, socket: plain };
    expect(behind.isOwnPage(local)).toBe(true);
  });

  test.each([
    undefined,
    'null',
    '',
    'http://127.0.0.1',
    'http://127.0.0.1:7789',
    'http://localhost:7788',
    'http://evil.example',
    'http://127.0.0.1:7788.evil.example',
    'http://evil.example/127.0.0.1:7788',
    'http://127.0.0.1:7788@evil.example',
    'file://127.0.0.1:7788',
    'ws://127.0.0.1:7788',
    'http://127.0.0.1:7788/path',
    ' http://127.0.0.1:7788',
  ])('cannot have the origin %j', (origin) =>
    expect(isSameOrigin(origin, host, 'http:')).toBe(false),
  );
});
