import { randomInt } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { AgentInfo } from '@/agent/api/agent-info';
import { BuiltAgent } from '../agent/cli/built-agent';
import { AlertReceiver } from '../server/alerting/alert-receiver';
import { OtherProcess } from '../server/db/other-process';

const NAMES = ['web-1', 'web-2', 'web-3'] as const;
const PATIENCE = { timeout: 90_000, interval: 250 };
const PROGRAM = new URL('./alerting-server.ts', import.meta.url);
/** A random loopback address, to avoid collisions. */
const HOST = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.${randomInt(1, 255)}`;

const folder = mkdtempSync(join(tmpdir(), 'opsbro-alone-'));
const built = new BuiltAgent();
const data = (name: string) => join(built.directory, name);
let receiver: AlertReceiver;
let server: OtherProcess;
let port = 0;
let key = '';

async function startServer(...publicKeys: string[]): Promise<void> {
  server = await OtherProcess.start(PROGRAM, folder, String(port), receiver.url, ...publicKeys);
  await server.said(1);
  ({ port, key } = JSON.parse(server.lines[0] ?? ''));
}

async function publicKeyOf(name: string): Promise<string> {
  return (await built.run(['agent', 'print', 'public-key', '--data', data(name)])).stdout.trim();
}

async function startAgent(name: string, seeds: readonly string[]): Promise<void> {
  const uplink = ['--server', `ws://127.0.0.1:${port}`, '--server-key', key];
  const gossip = ['--gossip-profile', 'local', '--gossip-listen', HOST, ...seeds];
  await built.startAt(data(name), '--name', name, '--alerts-after', '5s', ...uplink, ...gossip);
}

async function addressOf(name: string): Promise<string> {
  return ((await built.callAt(data(name), 'GET', '/v1/cluster')).body as { address: string })
    .address;
}

/** The notifier according to each agent. */
async function tellers(): Promise<readonly string[]> {
  const infos = NAMES.map(
    async (name) => (await built.callAt(data(name), 'GET', '/v1/agent')).body,
  );
  return ((await Promise.all(infos)) as AgentInfo[]).map(({ alerts }) => alerts.by).sort();
}

/** Submits a passive result for the backup check of a host. */
async function backup(name: string, state: 'ok' | 'critical'): Promise<void> {
  const body = JSON.stringify({ state, output: `the backup is ${state}` });
  const answer = await built.callAt(data(name), 'POST', '/v1/checks/test.backup/result', body);
  expect(answer).toMatchObject({ status: 200 });
}

/** Whether the agent has received a notification channel from the server. */
function hasChannel(name: string): boolean {
  try {
    const orders = JSON.parse(readFileSync(join(data(name), 'alerts/orders.json'), 'utf8'));
    return orders.channels.length === 1 && orders.routes.length === 1;
  } catch {
    return false;
  }
}

beforeAll(async () => {
  receiver = await AlertReceiver.start();
  built.build().check('backup', 'summary: The backup\npassive: true\nattempts: 1\n');
  await startServer(...(await Promise.all(NAMES.map(publicKeyOf))));
  await startAgent('web-1', []);
  const seeds = ['--gossip-seeds', await addressOf('web-1')];
  await Promise.all(['web-2', 'web-3'].map((name) => startAgent(name, seeds)));
}, 180_000);
afterAll(async () => {
  built.end();
  await server?.kill();
  await receiver[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

/** `opsbro alerts …` at one of the nodes. */
function alerts(name: string, ...words: string[]) {
  return built.run(['alerts', ...words, '--data', data(name)]);
}

/** From a node, lists alerts, acknowledges one and silences another. */
async function answersWithoutServer(): Promise<void> {
  const listed = await alerts('web-3', 'list');
  expect(listed).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('web-3: the backup is critical (test.backup)'),
    stderr: expect.stringContaining('The server is unreachable'),
  });
  const [{ id }] = JSON.parse((await alerts('web-3', 'list', '--json')).stdout);
  expect(await alerts('web-3', 'ack', id, 'on it')).toMatchObject({ code: 0, stderr: '' });
  const taken = async () => JSON.parse((await alerts('web-3', 'list', '--json')).stdout)[0].ack;
  await expect.poll(taken, PATIENCE).toMatchObject({ by: 'web-3', comment: 'on it' });
  expect(await alerts('web-2', 'silence', '--for', '30m', 'new kernel')).toMatchObject({ code: 0 });
  expect((await alerts('web-2', 'maintenance')).stdout).toMatch(/new kernel \(web-2\)/);
}

test('one of three agents notifies while the server is down, and the resolution is sent once after it returns', async () => {
  await backup('web-3', 'ok');
  await expect.poll(() => NAMES.every(hasChannel), PATIENCE).toBe(true);
  await server.kill();
  await backup('web-3', 'critical');
  await expect
    .poll(() => receiver.titles, PATIENCE)
    .toEqual(['problem: web-3: the backup is critical (test.backup)']);
  expect(await tellers()).toEqual(['member', 'member', 'self']);
  expect(receiver.messages[0]?.notes.join()).toMatch(
    /^sent by web-\d because the server is unreachable/,
  );

  await answersWithoutServer();

  await startServer();
  await expect.poll(tellers, PATIENCE).toEqual(['server', 'server', 'server']);
  // Longer than any interval between notifications.
  await sleep(12_000);
  expect(receiver.titles).toEqual(['problem: web-3: the backup is critical (test.backup)']);
  // Actions taken on the nodes have now been synced to the server.
  const maintenance = async () => (await alerts('web-2', 'maintenance')).stdout;
  await expect.poll(maintenance, PATIENCE).toMatch(/new kernel \(web-2\)/);
  const open = async () => JSON.parse((await alerts('web-3', 'list', '--json')).stdout)[0];
  await expect
    .poll(open, PATIENCE)
    .toMatchObject({ standing: 'acknowledged', ack: { by: 'web-3', comment: 'on it' } });
  await backup('web-3', 'ok');
  await expect.poll(() => receiver.messages.length, PATIENCE).toBe(2);
  await sleep(12_000);
  expect(receiver.titles.slice(1)).toEqual([
    'recovery: Resolved on web-3: the backup is ok (test.backup)',
  ]);
  expect(receiver.messages[1]?.incidents[0]?.id).toBe(receiver.messages[0]?.incidents[0]?.id);
}, 300_000);
