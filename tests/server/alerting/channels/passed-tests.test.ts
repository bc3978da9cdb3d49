import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { admin, startTestServer } from '../../../support/test-server';

test('a channel has delivered only if its saved destination passed a test', async () => {
  await using server = await startTestServer();
  await using hook = createServer((request, response) => {
    response.writeHead(request.url === '/broken' ? 500 : 200, { connection: 'close' }).end();
  });
  await once(hook.listen(0, '127.0.0.1'), 'listening');
  const { channels } = server.as(admin);
  const form = (name: string, path = name) => ({
    ...({ name, kind: 'webhook', terms: {} } as const),
    values: { address: `http://127.0.0.1:${hook.address().port}/${path}` },
  });
  const delivered = async () =>
    (await channels.list())
      .filter(({ deliveredMs }) => deliveredMs !== null)
      .map(({ name }) => name);

  await channels.save(form('untested'));
  await channels.test(form('broken'));
  await channels.save(form('broken'));
  await channels.test(form('edited', 'draft'));
  await channels.save(form('edited'));
  await channels.test(form('before'));
  const before = await channels.save(form('before'));
  await channels.test({ ...form('after'), ...(await channels.save(form('after'))) });
  expect(await delivered()).toEqual(['after', 'before']);

  await channels.save({ ...form('before'), ...before, values: { address: 'http://127.0.0.1:9' } });
  expect(await delivered()).toEqual(['after']);
});
