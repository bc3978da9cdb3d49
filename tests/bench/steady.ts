/**
 * Store cost under steady load, 1,000 hosts with 100 series every ten seconds, and then without
 * load. One OpsBro server receives agent reports; another and the peers receive remote write
 * requests of 5,000 samples. All run concurrently. At the end, the first alerts on a thousand nodes
 * while the others idle. The baseline is a tRPC server that discards the same number of reports.
 *
 *     npm run bench -- steady [minutes of samples] [minutes of rest]
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type BenchServer, startBenchServer } from './bench-server';
import { firstAccount, tokenOf } from './first-account';
import { memoryBytes, runSeconds } from './process-meter';
import { connectAgents } from './series/agent-flood';
import { startBareTrpc } from './series/bare-trpc';
import { flood } from './series/flood';
import { type Load, STEP_MS, writeRequests } from './series/load';
import { installedStores } from './series/stores';

const MINUTE_MS = 60_000;
const [minutes = 10, restMinutes = 60] = process.argv.slice(2).map(Number);
/** Time to create the series, and later to detect that all nodes are stale. */
const SETTLE_MINUTES = 2;
const FLEET = { hosts: [0, 1_000], series: 100 } as const;
const rounds = ((SETTLE_MINUTES + minutes) * MINUTE_MS) / STEP_MS;

type Written = Parameters<typeof flood>[0] & { stop(): Promise<void> };

async function main(): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-steady-'));
  const server = await startBenchServer(join(work, 'opsbro'));
  const peers = new Map<string, Written>();
  try {
    peers.set('OpsBro, remote write', await startWritten(join(work, 'written')));
    for (const kind of installedStores()) {
      mkdirSync(join(work, kind.package));
      peers.set(kind.name, await kind.start(join(work, kind.package)));
    }
    await compare(server, peers);
  } finally {
    for (const store of [server, ...peers.values()]) await store.stop();
    rmSync(work, { recursive: true, force: true });
  }
}

async function startWritten(directory: string): Promise<Written> {
  const server = await startBenchServer(directory);
  const token = await tokenOf(server, await firstAccount(server));
  const writeUrl = `${server.url}/api/prometheus/api/v1/write`;
  return { ...server, writeUrl, headers: { authorization: `Bearer ${token}` } };
}

async function compare(server: BenchServer, peers: ReadonlyMap<string, Written>) {
  const load: Load = { ...FLEET, rounds, fromMs: Date.now() };
  const lanes = writeRequests(load);
  const agents = await connectAgents(server, load);
  const reports = Array.from({ length: rounds }, () => agents).flat();
  const bare = await startBareTrpc(agents.length);
  const bareSenders = Array.from({ length: rounds }, () => bare.senders).flat();
  const example = agents[0]?.link.reportOf([agents[0].frameAt(Date.now())], Date.now());
  if (example === undefined) throw new Error('There is no agent.');
  const stores = [['OpsBro, its agents', server] as const, ...peers];
  await Promise.all([
    spread(reports, (agent) => agent.report([agent.frameAt(Date.now())])),
    spread(bareSenders, (send) => send(example)),
    ...[...peers.values()].flatMap((peer) =>
      lanes.map((lane) => spread(lane, (body) => flood(peer, [[[body]]], 1))),
    ),
    measure('10,000 samples a second', minutes, [...stores, ['tRPC alone', bare]]),
  ]);
  await bare.stop();
  for (const { link } of agents) link.close();
  await measure('at rest', restMinutes, stores);
}

/** Sends evenly over all rounds, without waiting for responses. */
async function spread<Item>(items: readonly Item[], send: (item: Item) => Promise<unknown>) {
  const startedMs = performance.now();
  const sent: Promise<unknown>[] = [];
  for (const [place, item] of items.entries()) {
    await sleep(startedMs + (place / items.length) * rounds * STEP_MS - performance.now());
    sent.push(send(item));
  }
  await Promise.all(sent);
}

type Measured = readonly (readonly [name: string, { readonly pid: number }])[];

async function measure(what: string, forMinutes: number, stores: Measured): Promise<void> {
  console.info(`${what}, ${SETTLE_MINUTES} + ${forMinutes} minutes`);
  await sleep(SETTLE_MINUTES * MINUTE_MS);
  const before = stores.map(([, { pid }]) => runSeconds(pid));
  await sleep(forMinutes * MINUTE_MS);
  const rows = stores.map(([name, { pid }], place) => {
    const perMinute = (runSeconds(pid) - (before[place] ?? 0)) / forMinutes;
    return [
      name,
      { 'CPU s/min': perMinute.toFixed(2), MB: Math.round(memoryBytes(pid).rss / 1e6) },
    ];
  });
  console.table(Object.fromEntries(rows));
  console.info(`load ${loadavg()[1]?.toFixed(1)}`);
}

await main();
process.exit();
