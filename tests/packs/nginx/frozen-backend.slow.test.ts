import { expect, test } from 'vitest';
import nginx from '@/packs/nginx/collectors/nginx';
import { packParameters } from '../../support/pack-parameters';
import { collectWith, hostWith } from '../../support/recorded-host';
import { smallServer } from '../../support/small-server';

test.each([
  ['its backend', { facts: { limited: expect.stringContaining('its status URL does not') } }],
  ['nginx', { data: { available: 0 } }],
])('a status URL times out because %s is frozen', async (frozen, expected) => {
  await using server = await smallServer((socket) =>
    socket.on('data', (request) => {
      if (frozen !== 'nginx' && String(request).startsWith('OPTIONS *'))
        socket.end('HTTP/1.1 400 Bad Request\r\n\r\n');
    }),
  );
  const parameters = packParameters('nginx', { url: `http://127.0.0.1:${server.port}/status` });
  const host = hostWith({ '/proc/7/comm': 'nginx\n' });
  expect(await collectWith(parameters, nginx, host)).toMatchObject(expected);
});
