import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type JoinAtStartOptions, joinAtStart } from '@/agent/uplink/enrol/join-at-start';
import { readServerFile } from '@/agent/uplink/server-file';
import { systemClock } from '@/common/node/system-clock';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';
import { Machine } from './machine';

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());

const joinString = async () => (await server.as(admin).enrolment.create({})).joinString;

function start({ directory }: Machine, given: Partial<JoinAtStartOptions>): Promise<string[]> {
  return joinAtStart({
    text: undefined,
    file: undefined,
    dataDirectory: directory,
    agentVersion: '0.1.0',
    clock: systemClock,
    beforeRetry: async () => undefined,
    ...given,
  });
}

test('a join string from a file is used once, so later starts need no server', async () => {
  await using machine = new Machine();
  const file = join(machine.directory, 'join');
  writeFileSync(file, `${await joinString()}\r\n`);
  expect(await start(machine, { file })).toEqual([]);
  expect(readServerFile(machine.directory)).toBeDefined();
  expect(await start(machine, { file, connect: () => expect.unreachable() })).toEqual([]);
});

test('a used join string does not enrol a node that lost its identity', async () => {
  await using first = new Machine();
  await using second = new Machine();
  const text = await joinString();
  await start(first, { text });
  await expect(start(second, { text })).rejects.toThrow('its use limit is reached');
});

test.each([
  [{ text: 'paste it here' }, 'does not begin with "ops1."'],
  [{ text: 'ops1.abcdefgh.short' }, 'incomplete or truncated'],
  [{ file: '/missing/join' }, 'cannot be read'],
])('%j stops a new node, and is a warning on an enrolled one', async (given, reason) => {
  await using machine = new Machine();
  await expect(start(machine, given)).rejects.toThrow(reason);
  await start(machine, { text: await joinString() });
  const enrolled = readServerFile(machine.directory);
  expect(await start(machine, given)).toEqual([expect.stringContaining(reason)]);
  expect(readServerFile(machine.directory)).toEqual(enrolled);
});
