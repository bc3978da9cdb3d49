/**
 * Memory of OpsBro and its peers with 100,000 and 1,000,000 active series, each with three samples
 * sent by remote write.
 *
 *     npm run bench -- live-series [series...]
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startBenchServer } from './bench-server';
import { firstAccount, tokenOf } from './first-account';
import { memoryBytes } from './process-meter';
import { flood } from './series/flood';
import { type Load, STEP_MS, samplesOf, writeRequests } from './series/load';
import { installedStores } from './series/stores';

const SERIES_PER_HOST = 100;
/** Hosts per token, bounded by the series limit per source. */
const HOSTS_AT_ONCE = 1_000;
const ROUNDS = 3;
const REST_MS = 5_000;
const MB = 1e6;

const wanted = process.argv.slice(2).map(Number);
const counts = wanted.length === 0 ? [100_000, 1_000_000] : wanted;

type Send = (part: number, load: Load) => Promise<void>;

async function main(): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-live-'));
  const rows: Record<string, Record<string, string>> = {};
  const note = (name: string, series: number, bytes: number) => {
    const each = `${Math.round(bytes / MB)} MB, ${Math.round(bytes / series)} B each`;
    rows[name] = { ...rows[name], [`${series} series`]: each };
  };
  try {
    for (const series of counts) {
      note('OpsBro', series, await ours(join(work, `opsbro-${series}`), series));
      for (const kind of installedStores()) {
        const directory = join(work, `${kind.package}-${series}`);
        mkdirSync(directory);
        const store = await kind.start(directory);
        const send: Send = (_, load) => sendLoad(store, load);
        note(kind.name, series, await memoryWith(store.pid, series, send));
        await store.stop();
        rmSync(directory, { recursive: true, force: true });
      }
    }
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  console.info(`memory, the whole process; load ${loadavg()[0]?.toFixed(1)}`);
  console.table(rows);
}

async function ours(directory: string, series: number): Promise<number> {
  const server = await startBenchServer(directory);
  try {
    const cookie = await firstAccount(server);
    const tokens: string[] = [];
    return await memoryWith(server.pid, series, async (part, load) => {
      tokens[part] ??= await tokenOf(server, cookie);
      const headers = { authorization: `Bearer ${tokens[part]}` };
      const writeUrl = `${server.url}/api/prometheus/api/v1/write`;
      await sendLoad({ pid: server.pid, writeUrl, headers }, load);
    });
  } finally {
    await server.stop();
  }
}

async function memoryWith(pid: number, series: number, send: Send): Promise<number> {
  const hosts = series / SERIES_PER_HOST;
  const fromMs = Math.floor(Date.now() / STEP_MS) * STEP_MS - ROUNDS * STEP_MS;
  for (let first = 0; first < hosts; first += HOSTS_AT_ONCE) {
    const last = Math.min(hosts, first + HOSTS_AT_ONCE);
    const load = { hosts: [first, last], series: SERIES_PER_HOST, rounds: ROUNDS, fromMs } as const;
    await send(first / HOSTS_AT_ONCE, load);
  }
  await sleep(REST_MS);
  return memoryBytes(pid).rss;
}

async function sendLoad(store: Parameters<typeof flood>[0], load: Load): Promise<void> {
  await flood(store, [writeRequests(load)], samplesOf(load));
}

await main();
process.exit();
