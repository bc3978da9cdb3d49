import { createServer } from 'node:http';
import { networkInterfaces } from 'node:os';
import { expect, test } from 'vitest';
import { listen, listenLocally } from '@/server/api/http/listen';

test('a port in use is reported with the owning process', async () => {
  const holder = createServer();
  const port = await listen(holder, '127.0.0.1', 0);
  await expect(listen(createServer(), '127.0.0.1', port)).rejects.toThrow(
    `Port ${port} on 127.0.0.1 is in use by process ${process.pid} (`,
  );
  holder.close();
});

test('a non-local address is reported', async () => {
  await expect(listen(createServer(), '203.0.113.7', 0)).rejects.toThrow(
    '203.0.113.7 is not an address of this host.',
  );
});

const address = Object.values(networkInterfaces())
  .flat()
  .find((one) => one?.family === 'IPv4' && !one.internal)?.address;

test.skipIf(address === undefined)(
  'a server bound to another address also serves the local agent on 127.0.0.1',
  async () => {
    const server = createServer((_, response) => response.end('here'));
    const port = await listen(server, address ?? '', 0);
    const local = await listenLocally(server, address ?? '', port);
    const answer = await fetch(`http://127.0.0.1:${port}/`);
    expect(await answer.text()).toBe('here');
    local?.close();
    server.close();
    server.closeAllConnections();
  },
);

test.each(['127.0.0.1', 'localhost', '0.0.0.0', '::'])(
  'a server bound to %s needs no extra loopback listener',
  async (host) => expect(await listenLocally(createServer(), host, 1)).toBeUndefined(),
);
