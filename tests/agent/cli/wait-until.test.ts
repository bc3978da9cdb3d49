// @module-tag linux
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { callAgent } from '@/agent/api/local/call-agent';
import { waitUntil } from '@/agent/cli/wait-until';

/** A socket that leaves its first requests unanswered. */
async function busyAgent(ignoredCount: number): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-wait-'));
  const socketPath = join(directory, 'agent.sock');
  let count = 0;
  const server = createServer((_, response) => {
    if (++count > ignoredCount) response.end('"ready"');
  });
  await once(server.listen(socketPath), 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
    rmSync(directory, { recursive: true, force: true });
  });
  return socketPath;
}

const wait = (socketPath: string, timeoutMs: number) =>
  waitUntil({
    timeoutMs,
    out: { progress: () => undefined },
    ask: () => callAgent(socketPath, { method: 'GET', path: '/', body: '', timeoutMs: 100 }),
    isDone: (answer) => answer === 'ready',
    describe: String,
  });

test('a wait outlasts requests that a busy agent leaves unanswered', async () => {
  expect(await wait(await busyAgent(2), 60_000)).toBe('ready');
});

test('an agent that never responds fails the wait at its timeout', async () => {
  await expect(wait(await busyAgent(Infinity), 250)).rejects.toThrow('timed out');
});

test('an agent that is not running fails the wait at once', async () => {
  await expect(wait(`${await busyAgent(0)}.absent`, 600_000)).rejects.toThrow('connection failed');
});
