/**
 * Notification latency from an agent detecting a failing check to the webhook request, through the
 * built server. Then simulates a switch failure: every check on 500 nodes changes within a second
 * while pages are being loaded.
 *
 *     npm run bench -- alert-news [nodes] [changes]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import type { Client } from '@/server/api/client/create-client';
import { AlertReceiver } from '../server/alerting/alert-receiver';
import { type BenchServer, startBenchServer } from './bench-server';
import { clientOf, firstAccount } from './first-account';
import { cpuSeconds, memoryBytes } from './process-meter';
import { ToldNode } from './told-node';

const CHECKS = Array.from({ length: 20 }, (_, at) => `bench.part-${at}`);
const WAIT_MS = 120_000;
const GATHER_MS = 30_000;
const PAGES = ['/', '/alerts', '/checks', '/nodes'];

interface Scene {
  readonly server: BenchServer;
  readonly client: Client;
  readonly cookie: string;
  readonly receiver: AlertReceiver;
  readonly nodes: readonly ToldNode[];
}

async function main(): Promise<void> {
  const count = Number(process.argv[2] ?? 500);
  const changes = Number(process.argv[3] ?? 200);
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-alerts-'));
  const receiver = await AlertReceiver.start();
  const server = await startBenchServer(join(work, 'server'));
  try {
    const cookie = await firstAccount(server);
    const client = await clientOf(server, cookie);
    const nodes: ToldNode[] = [];
    for (let at = 0; at < count; at += 1) {
      nodes.push(await ToldNode.start(server, `n${at}`, join(work, `n${at}`)));
    }
    const scene = { server, client, cookie, receiver, nodes };
    const channel = await addChannel(scene);
    for (const node of nodes) node.tell('ok', CHECKS);
    await until('all are known', async () => {
      const { total } = await client.checks.list.query({ pack: 'bench', limit: 1 });
      return total === count * CHECKS.length;
    });
    say(`${count} nodes are there; ${changes} changes follow, about one a second`);
    await measureOne(scene, channel, changes);
    await measureStorm(scene, channel);
  } finally {
    await server.stop();
    rmSync(work, { recursive: true, force: true });
  }
}

async function addChannel({ client, receiver }: Scene): Promise<string> {
  const values = { address: receiver.url };
  const terms = channelTerms.parse({ hourlyMax: 10_000 });
  const { id } = await client.channels.save.mutate({ name: 'us', kind: 'webhook', values, terms });
  return id;
}

/** Routes all alerts to this channel with the given group wait. */
async function gather({ client }: Scene, channelId: string, gatherMs: number): Promise<void> {
  const [before] = await client.routes.list.query();
  const steps = [{ afterMs: 0, channelIds: [channelId] }];
  const intervalMs = 10_000;
  const route = alertRoute.parse({ name: 'all', matcher: {}, steps, gatherMs, intervalMs });
  await client.routes.save.mutate(before === undefined ? route : { ...route, id: before.id });
}

/** Fails a different check each time, because notifications for one group are throttled. */
async function measureOne(scene: Scene, channel: string, changes: number): Promise<void> {
  const { nodes, receiver } = scene;
  await gather(scene, channel, 0);
  await sleep(5_000);
  const tookMs: number[] = [];
  for (let at = 0; at <= changes; at += 1) {
    const node = nodes[at % nodes.length];
    const known = receiver.messages.length;
    const startMs = performance.now();
    node?.tell('critical', [`bench.alone-${at}`]);
    await until('it was told', () => receiver.messages.length > known);
    // Discard the warm-up run.
    if (at > 0) tookMs.push(performance.now() - startMs);
    await sleep(300 + 61 * (at % 11));
  }
  tookMs.sort((one, other) => one - other);
  const at = (share: number) => Math.round(tookMs[Math.floor(share * (tookMs.length - 1))] ?? 0);
  const times = `p50 ${at(0.5)}, p99 ${at(0.99)}, max ${at(1)} ms`;
  say(`${tookMs.length} changes, from the agent's ear to a webhook: ${times}`);
}

async function measureStorm(scene: Scene, channel: string): Promise<void> {
  const { nodes, receiver, server } = scene;
  await gather(scene, channel, GATHER_MS);
  await sleep(5_000);
  // The first request for a page loads it from disk.
  for (const path of PAGES) await answerOf(scene, path);
  receiver.messages.length = 0;
  const cpuBefore = cpuSeconds(server.pid);
  const startMs = performance.now();
  for (const node of nodes) node.tell('critical', CHECKS);
  const toldMs = until('it was told', () => receiver.messages.length > 0).then(
    () => performance.now() - startMs,
  );
  const slowest = new Map<string, number>();
  while (performance.now() - startMs < 2 * GATHER_MS) {
    for (const path of PAGES) {
      const askedMs = performance.now();
      await answerOf(scene, path);
      slowest.set(path, Math.max(slowest.get(path) ?? 0, performance.now() - askedMs));
    }
    await sleep(200);
  }
  const told = receiver.messages.map(({ incidents, leftOut }) => incidents.length + leftOut);
  const changed = nodes.length * CHECKS.length;
  say(`${changed} changes at once: ${told.length} messages, of ${told.join(' and ')} incidents,`);
  say(`  the first after ${((await toldMs) / 1_000).toFixed(1)} s, of which it gathers 30 s`);
  const pages = [...slowest].map(([path, ms]) => `${path} ${Math.round(ms)} ms`);
  say(`  pages meanwhile, the slowest answer each: ${pages.join(', ')}`);
  const memory = Math.round(memoryBytes(server.pid).rss / 1_048_576);
  say(
    `  the server spent ${(cpuSeconds(server.pid) - cpuBefore).toFixed(1)} s and has ${memory} MB`,
  );
}

async function answerOf({ server, cookie }: Scene, path: string): Promise<void> {
  const answer = await fetch(`${server.url}${path}`, { headers: { cookie } });
  await answer.text();
  if (!answer.ok) throw new Error(`${path} answered ${answer.status}`);
}

async function until(what: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
  const endMs = performance.now() + WAIT_MS;
  while (!(await isSo())) {
    if (performance.now() > endMs) throw new Error(`waited in vain until ${what}`);
    await sleep(2);
  }
}

function say(line: string): void {
  console.info(line);
}

await main();
say(`load ${loadavg()[0]?.toFixed(1)}`);
process.exit(0);
