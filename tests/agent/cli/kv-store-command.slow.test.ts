import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AgentWithCli } from './agent-with-cli';
import { type Ended, exitOf } from './built-agent';

/** Two agents on this machine, with a generator that reads the store. */
let built: AgentWithCli;
let second: Awaited<ReturnType<AgentWithCli['startAt']>>;
let seed: string;
const data = (name: string) => join(built.directory, name);
const on = (name: string, ...words: string[]): Promise<Ended> =>
  built.run(['kv-store', ...words, '--data', data(name)]);

/** A random loopback address, so that agents of other tests do not discover it. */
const HOST = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.${randomInt(1, 255)}`;
const start = (name: string, ...words: string[]) =>
  built.startAt(
    data(name),
    '--name',
    name,
    '--gossip-profile',
    'local',
    '--gossip-listen',
    HOST,
    ...words,
  );

beforeAll(async () => {
  built = new AgentWithCli().build();
  built.collector('fine', `return { kind: 'data', data: { value: 41.25 } };`);
  await start('one');
  const { body } = await built.callAt(data('one'), 'GET', '/v1/cluster');
  seed = (body as { address: string }).address;
  second = await start('two', '--gossip-seeds', seed);
});
afterAll(() => built.end());

test("writes replicate between agents, using the original's commands", async () => {
  const put = await on('one', 'put', 'web/weight', '10');
  expect(put.stdout).toMatch(/^Wrote web\/weight, version \S+\.\n$/);
  expect(await on('two', 'wait-exists', 'web/weight')).toMatchObject({
    code: 0,
    stdout: 'web/weight::10\n',
  });
  expect((await on('two', 'get', 'web/weight', '--value')).stdout).toBe('10');
  const [record] = JSON.parse((await on('two', 'list', 'web/', '--json')).stdout);
  expect(record).toMatchObject({ key: 'web/weight', value: '10', writerName: 'one' });
  expect((await on('two', 'list')).stdout).toMatch(/web\/weight +10 .* one/);
  expect(await on('one', 'get', 'none')).toMatchObject({
    code: 2,
    stderr: 'opsbro: Key none not found.\n',
  });
  expect((await on('one', 'wait-exists', 'none', '--timeout', '0.1')).code).toBe(2);
});

test('a write with a stale version is rejected with the current entry', async () => {
  const { version } = JSON.parse((await on('one', 'put', 'cas', 'a', '--json')).stdout);
  expect((await on('one', 'put', 'cas', 'b', '--cas', version, '--ttl', '1h')).code).toBe(0);
  const late = await on('one', 'put', 'cas', 'c', '--cas', version);
  expect(late).toMatchObject({ code: 2, stdout: '' });
  expect(late.stderr).toMatch(/cas has changed: it is "b", version \S+ by one now; "c" was not/);
});

test('a killed agent catches up on writes and deletions', async () => {
  await on('one', 'put', 'old', 'x');
  expect((await on('two', 'wait-exists', 'old')).code).toBe(0);
  second.kill('SIGKILL');
  await exitOf(second);
  await on('one', 'delete', 'old');
  await on('one', 'put', 'new', 'y');
  second = await start('two', '--gossip-seeds', seed);
  expect((await on('two', 'wait-exists', 'new')).stdout).toBe('new::y\n');
  await expect.poll(async () => (await on('two', 'get', 'old')).code, { timeout: 30_000 }).toBe(2);
  expect((await on('two', 'get', 'web/weight')).code).toBe(0);
});

test("the socket also serves the original's routes", async () => {
  const call = (method: string, path: string, body?: string) =>
    built.callAt(data('one'), method, path, body);
  expect(await call('PUT', '/kv/a%2Fb?ttl=60', '"text"')).toMatchObject({ status: 200 });
  // The raw value, which happens to be JSON.
  expect(await call('GET', '/kv/a/b')).toEqual({ status: 200, body: 'text' });
  expect((await call('GET', '/kv')).body).toContain('a/b');
  expect((await call('GET', '/kv-meta/changed/0')).body).toContainEqual([
    'a/b',
    '"text"',
    { modify_index: expect.any(String), modify_time: expect.any(Number) },
  ]);
  expect((await call('DELETE', '/kv/a/b')).status).toBe(200);
  expect((await call('GET', '/kv/a/b')).status).toBe(404);
  expect((await call('PUT', '/kv/a?ttl=soon', 'x')).status).toBe(400);
});
