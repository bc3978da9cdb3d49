import { expect, test } from 'vitest';
import { isProtected } from '@/packs/redis/protected-mode';
import { hostWith } from '../../support/recorded-host';
import { smallServer } from '../../support/small-server';

const setting = (value: string) =>
  `*2\r\n$14\r\nprotected-mode\r\n$${value.length}\r\n${value}\r\n`;

test.each([
  ['on', setting('yes'), true],
  ['off', setting('no'), false],
  ['a renamed command', "-ERR unknown command 'CONFIG'\r\n", false],
  ['no free connection', '-ERR max number of clients reached\r\n', false],
  ['a truncated response', '*2\r\n$14\r\nprot', false],
  ['a closed connection', '', false],
])('the query for protected mode never fails a run: %s', async (_, response, expected) => {
  await using server = await smallServer((socket) =>
    socket.once('data', () => socket.end(response)),
  );
  const port = server.port.toString(16).toUpperCase().padStart(4, '0');
  const host = hostWith({
    '/proc/net/tcp': `sl\n 0: 00000000:${port} 00000000:0000 0A 00000000:00000000 00:00000000 00000000 100 0 41 1\n`,
  });
  const info = new Map([['redis_version', '8.0.2']]);
  const to = { host: '127.0.0.1', port: server.port };
  expect(await isProtected(host, to, info, AbortSignal.timeout(30_000))).toBe(expected);
});
