import { execFile } from 'node:child_process';
import { createServer } from 'node:net';
import { promisify } from 'node:util';
import { createClient, OpsbroError } from 'opsbro/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { apiToken } from '../../../support/api-token';
import { startTestServer, type TestServer } from '../../../support/test-server';
import { addNodes } from '../../fleet/nodes/fleet';

let server: TestServer;
let token: string;
beforeAll(async () => {
  server = await startTestServer();
  await addNodes(server, [{ id: 'a' }, { id: 'b' }], Date.now());
  token = await apiToken(server, ['*:read', 'nodes:write']);
});
afterAll(() => server[Symbol.asyncDispose]());

const clientOf = (over: object = {}) => createClient({ url: server.url, token, ...over });
const edit = { displayName: '', groups: [], collectorIntervalsMs: {} };

describe('a call', () => {
  test('runs queries and mutations', async () => {
    const client = clientOf();
    const edited = await client.nodes.edit.mutate({ nodeId: 'a', ...edit, displayName: 'Anna' });
    expect(edited.name).toBe('Anna');
    expect(await client.nodes.find.query({ nodeId: 'a' })).toEqual(edited);
    expect((await client.nodes.list.query({})).total).toBe(2);
    expect(await client.auth.me.query()).toMatchObject({ id: 'u1' });
  });

  test.each([
    ['NOT_FOUND', () => clientOf().nodes.find.query({ nodeId: 'zzz' }), 'Node zzz not found.'],
    ['BAD_REQUEST', () => clientOf().nodes.find.query({ nodeId: '' }), /nodeId/],
    ['FORBIDDEN', () => clientOf().tokens.revoke.mutate({ tokenId: 'x' }), /tokens:write/],
    ['UNAUTHORIZED', () => clientOf({ token: 'opsk_wrong' }).nodes.overview.query(), /token/],
  ])('that is rejected throws the common error class with code %s', async (code, call, message) => {
    const error: unknown = await call().catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(OpsbroError);
    expect(error).toMatchObject({ code, message: expect.stringMatching(message) });
  });

  test('deploys packs of almost 4 MB, while other requests keep their size limit', async () => {
    const text = '"a line"\n'.repeat(25_000);
    const changes = Array.from({ length: 18 }, (_, at) => ({ path: `shop/notes-${at}.md`, text }));
    changes.push({ path: 'shop/pack.yaml', text: 'name: shop\nversion: 1.0.0\nsummary: Shop\n' });
    const push = { scope: 'global', base: 0, reason: 'All of it', changes };
    const may = clientOf({ token: await apiToken(server, ['packs:write']) });
    await expect(may.packs.push.mutate(push)).resolves.toEqual({ revision: 1 });
    const long = clientOf().nodes.edit.mutate({ nodeId: 'a', ...edit, displayName: text });
    await expect(long).rejects.toMatchObject({ code: 'PAYLOAD_TOO_LARGE' });
  });

  test('to a closed port throws UNREACHABLE with the address', async () => {
    const call = clientOf({ url: 'http://127.0.0.1:1' }).nodes.overview.query();
    const message = expect.stringContaining('Cannot reach http://127.0.0.1:1');
    await expect(call).rejects.toMatchObject({ code: 'UNREACHABLE', message });
  });

  test('can be aborted', async () => {
    // A socket that is not read would not notice that the client has left.
    const silent = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
    await new Promise((resolve) => silent.once('listening', resolve));
    const address = silent.address();
    const port = typeof address === 'object' ? address?.port : 0;
    const signal = AbortSignal.timeout(50);
    const call = clientOf({ url: `http://127.0.0.1:${port}` }).nodes.overview.query(undefined, {
      signal,
    });
    await expect(call).rejects.toMatchObject({ code: 'UNREACHABLE' });
    silent.close();
  });
});

test.each(['ops.example.org', 'http://ops.example.org', 'ftp://localhost', ''])(
  'a token is not sent to the insecure URL %j',
  (url) => expect(() => clientOf({ url })).toThrow(/^Expected an https:\/\/ server address/),
);

describe('a subscription', () => {
  test('yields new events until the loop exits', async () => {
    const client = clientOf();
    const rows = client.nodes.watch.subscribe({})[Symbol.asyncIterator]();
    const first = rows.next();
    const stop = setInterval(() => void client.nodes.edit.mutate({ nodeId: 'b', ...edit }), 200);
    expect((await first).value).toMatchObject({ data: { id: 'b' } });
    clearInterval(stop);
    await rows.return?.();
  });

  test('with an invalid token throws instead of retrying forever', async () => {
    const rows = clientOf({ token: 'opsk_wrong' }).nodes.watch.subscribe({});
    await expect(rows[Symbol.asyncIterator]().next()).rejects.toMatchObject({
      code: 'UNAUTHORIZED',
    });
  });

  test('without its scope throws', async () => {
    const poor = await apiToken(server, ['timeline:read']);
    const rows = clientOf({ token: poor }).nodes.watch.subscribe({});
    await expect(rows[Symbol.asyncIterator]().next()).rejects.toMatchObject({ code: 'FORBIDDEN' });
  });

  test('ends with its signal', async () => {
    const signal = AbortSignal.timeout(100);
    for await (const _ of clientOf().timeline.watch.subscribe({}, { signal })) expect.fail();
  });
});

test('a script exits on its own after a query and a subscription', async () => {
  const script = `
    import { createClient } from 'opsbro/client';
    const client = createClient({ url: '${server.url}', token: process.env.TOKEN ?? '' });
    await client.nodes.overview.query();
    for await (const _ of client.timeline.watch.subscribe({}, { signal: AbortSignal.timeout(50) }));
  `;
  const words = ['node_modules/tsx/dist/cli.mjs', '--input-type=module', '--eval', script];
  const env = { ...process.env, TOKEN: token };
  const run = promisify(execFile)(process.execPath, words, { env, timeout: 15_000 });
  await expect(run).resolves.toEqual({ stdout: '', stderr: '' });
});
