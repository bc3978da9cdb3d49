import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { listen } from '@/server/api/http/listen';
import { createRemoteWriteTarget } from '@/server/metrics/forwarding/remote-write-target';

test.each([
  [307, 'later'],
  [400, 'refused'],
])('a batch that gets HTTP %i is marked %s', async (status, is) => {
  await using server = createServer((_, response) =>
    response.writeHead(status, { location: '/new', connection: 'close' }).end(),
  );
  const url = new URL(`http://127.0.0.1:${await listen(server, '127.0.0.1', 0)}/write`);
  const outcome = await createRemoteWriteTarget({ url, authorizationFile: undefined }).send([]);
  expect(outcome).toEqual({ is, reason: expect.stringContaining(String(status)) });
});
