import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { Clock } from '@/common/base/clock';
import { systemClock } from '@/common/node/system-clock';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';
import { TestVictoria } from '../../../support/test-victoria';

type Fault = (response: ServerResponse, body: string) => void;

const PATIENCE = { timeout: 60_000 };
const RULES = `groups: [{ name: a, interval: 1s, rules: [{ alert: Long, expr: 'queue > 10' }] }]`;
const overloaded: Fault = (response) => response.writeHead(503).end('too many requests');
const FAULTS: Record<string, Fault> = {
  'HTTP 503': overloaded,
  'a closed connection': (response) => response.destroy(),
  'half a line': (response, body) => response.end(body.slice(0, body.length / 2)),
  'an error after the samples': (response, body) => response.end(`${body}timeout exceeded`),
  'a missing last chunk': (response, body) => response.write(body, () => response.destroy()),
  'the page of a proxy': (response) => response.end('<html>Sign in</html>'),
};

let engine: TestVictoria;
let server: TestServer;
let offsetMs = 0;
let reads = 0;
/** Chooses the fault for a read of samples. Receipts are always readable. */
let faultFor: (body: string) => Fault | undefined = () => undefined;

const clock: Clock = {
  nowMs: () => systemClock.nowMs() + offsetMs,
  wallMs: () => Date.now() + offsetMs,
  after: (delayMs, callback) => systemClock.after(Math.min(delayMs, 1_000), callback),
};
const proxy = createServer(async (request, response) => {
  const form = new URLSearchParams(await readText(request));
  const answer = await fetch(`${engine.url}${request.url}`, { method: 'POST', body: form });
  const body = await answer.text();
  const isOfSamples = form.toString().includes('_marker');
  if (isOfSamples) reads += 1;
  const fault = isOfSamples ? faultFor(body) : undefined;
  if (fault === undefined) response.writeHead(answer.status).end(body);
  else fault(response, body);
});

beforeAll(async () => {
  engine = await TestVictoria.start();
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const readUrl = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  server = await startTestServer({ clock, victoria: { ...engine.config, readUrl } });
  await write(20);
  const changes = [{ path: 'prometheus/rules/queue.yml', text: RULES }];
  await server.as(admin).packs.push({ scope: 'global', base: 0, reason: 'test', changes });
  await vi.waitFor(async () => expect(await alerts()).toEqual(['Long warning']), PATIENCE);
});
afterAll(async () => {
  await server?.[Symbol.asyncDispose]();
  proxy.close();
  await engine?.[Symbol.asyncDispose]();
});

async function write(value: number): Promise<void> {
  const samples = [[clock.wallMs() - 31_000, value]];
  await server.as(admin).metrics.write({ series: [{ labels: { __name__: 'queue' }, samples }] });
  const { sampleQueue } = server.database.prisma;
  await vi.waitUntil(async () => !(await sampleQueue.count({ where: { sentAt: null } })), PATIENCE);
  await engine.flush();
}

async function alerts(): Promise<string[]> {
  const rows = await server.database.prisma.alertExternal.findMany({ orderBy: { name: 'asc' } });
  return rows.map(({ name, severity }) => `${name} ${severity}`);
}

const moreReads = (count: number) => expect.poll(() => reads).toBeGreaterThanOrEqual(reads + count);

test.each(Object.keys(FAULTS))('one read that ends in %s changes no alert', async (name) => {
  const faults = [FAULTS[name]];
  faultFor = () => faults.pop();
  await moreReads(2);
  expect(await alerts()).toEqual(['Long warning']);
});

test('a recovery is still reported if the read that proves it fails once', async () => {
  let recoveredReads = 0;
  faultFor = (body) => (body.includes('[20,1]') && ++recoveredReads === 2 ? overloaded : undefined);
  await write(1);
  await expect.poll(alerts).not.toEqual(['Long warning']);
  expect(await alerts()).toEqual(['Long ok']);
});

test('reads that keep failing raise an alert, and firing alerts stay', async () => {
  await write(30);
  await expect.poll(alerts).toEqual(['Long warning']);
  faultFor = () => overloaded;
  await moreReads(2);
  offsetMs += 31_000;
  await expect.poll(alerts).toEqual(['EvaluationFailed warning', 'Long warning']);
});
