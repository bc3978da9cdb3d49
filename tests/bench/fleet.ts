/**
 * A simulated fleet on one server, with real connections. Each host replays the series, checks
 * and inventory of a real agent, which is first recorded for seven minutes. `--recording FILE` keeps
 * that for later runs. Pages are loaded meanwhile, and every acknowledged sample is verified.
 *
 *     npm run bench:fleet -- --agents 2000 --minutes 3
 *
 * Equivalent to `npm run bench -- fleet`. `--postgres` uses Debian's PostgreSQL instead of the
 * embedded database, and `--profile` writes a server CPU profile to a folder. Exits with 1 if an
 * acknowledged sample is missing.
 *
 * `--victoria` stores the samples in VictoriaMetrics, and `--servers 2` divides the agents between two
 * servers. Both imply `--postgres`.
 *
 * The server holds the current hour in memory. With `--past`, each host first backfills that hour,
 * so a run that starts at twenty to the hour covers peak memory and sealing.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { systemClock } from '@/common/node/system-clock';
import { openDatabase } from '@/server/db/open-database';
import { createSampleStore } from '@/server/metrics/storage/sample-store';
import { VictoriaSampleStore } from '@/server/metrics/victoria/victoria-sample-store';
import { QuietLog } from '../support/quiet-log';
import { ageQueue, TestVictoria } from '../support/test-victoria';
import { startBenchPostgres } from './bench-postgres';
import { type BenchServer, startBenchServer } from './bench-server';
import { firstAccount } from './first-account';
import { type FleetProcess, startFleet } from './fleet/fleet-process';
import { openPages } from './fleet/page-times';
import { type ReadBack, readBack } from './fleet/read-back';
import { recordAgent } from './fleet/record-agent';
import { readRecording, START_UP_MS } from './fleet/recording';
import { percentile } from './percentile';
import { cpuSeconds, memoryBytes, peakBytes } from './process-meter';

const { values } = parseArgs({
  options: {
    agents: { type: 'string', default: '2000' },
    minutes: { type: 'string', default: '3' },
    postgres: { type: 'boolean', default: false },
    victoria: { type: 'boolean', default: false },
    servers: { type: 'string', default: '1' },
    past: { type: 'boolean', default: false },
    recording: { type: 'string' },
    profile: { type: 'string' },
  },
});

const LOOK_EVERY_MS = 10_000;
/** Long runs are summarised in intervals to reveal a slowdown. */
const SUMMARY_MINUTES = 30;
const CONNECT_MS_MAX = 1_200_000;
const MIB = 1024 * 1024;

async function main(): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-fleet-'));
  const file = values.recording ?? join(work, 'recording');
  if (!existsSync(file)) await recordAgent(join(work, 'recorded'), file);
  const recording = readRecording(file);
  say(`${recording.series.length} series per agent`);
  const isShared = values.postgres || values.victoria || Number(values.servers) > 1;
  const postgres = isShared ? startBenchPostgres() : undefined;
  const victoria = values.victoria ? await TestVictoria.start() : undefined;
  const url = postgres?.url('source');
  const fleet = await startFleet(Number(values.agents), values.past, file);
  const servers = await startServers(work, {
    ...(url && { DATABASE_URL: url }),
    ...(victoria && { OPSBRO_VICTORIAMETRICS: victoria.url }),
  });
  const pids = [...servers, victoria, postgres].flatMap((one) => one?.pid ?? []);
  try {
    const acknowledged = join(work, 'acknowledged');
    const cookie = await firstAccount(servers[0]);
    await admitAll(servers[0], fleet);
    await run({ servers, pids, fleet, cookie });
    await fleet.finish(acknowledged);
    say(`peak memory per server: ${servers.map(({ pid }) => Math.round(peakBytes(pid) / MIB))} MB`);
    const stoppingMs = performance.now();
    for (const server of servers) await server.stop();
    say(`stopped after ${seconds(stoppingMs)} s`);
    const pg = join(work, '0', 'server', 'pg');
    mkdirSync(pg, { recursive: true });
    const deps = { clock: systemClock, log: new QuietLog() };
    const database = await openDatabase({ ...deps, directory: pg, url, statementLimitMs: 300_000 });
    const store = await openStore({ ...deps, database }, victoria);
    const found = await readBack(database, store, acknowledged, recording);
    await store.close();
    await database.close();
    report(found);
  } finally {
    fleet.kill();
    for (const server of servers) await server.stop();
    postgres?.stop();
    await victoria?.[Symbol.asyncDispose]();
    rmSync(work, { recursive: true, force: true });
  }
}

async function startServers(work: string, environment): Promise<BenchServer[]> {
  const flags = values.profile ? ['--cpu-prof', `--cpu-prof-dir=${values.profile}`] : [];
  const servers = [await startBenchServer(join(work, '0'), { environment, flags })];
  while (servers.length < Number(values.servers)) {
    const directory = join(work, String(servers.length));
    cpSync(join(work, '0', 'server/keys'), join(directory, 'server/keys'), { recursive: true });
    servers.push(await startBenchServer(directory, { environment }));
  }
  return servers;
}

async function openStore(deps, victoria: TestVictoria | undefined) {
  if (victoria === undefined) {
    const store = createSampleStore(deps);
    await store.open();
    return store;
  }
  const store = new VictoriaSampleStore(victoria.config, deps);
  // The last rows of a stopped server are sent by another only after a delay.
  await ageQueue(deps.database, 60);
  await store.send();
  await victoria.flush();
  return store;
}

interface Bench {
  readonly servers: readonly BenchServer[];
  /** The servers, then VictoriaMetrics and PostgreSQL if they are used. */
  readonly pids: readonly number[];
  readonly fleet: FleetProcess;
  readonly cookie: string;
}

async function admitAll(server: BenchServer, { publicKeys }: FleetProcess): Promise<void> {
  const startedMs = performance.now();
  const nodes = publicKeys.map((key, agent) => {
    return { publicKey: Buffer.from(key, 'base64'), hostname: `fleet-${agent}` };
  });
  await server.admitAll(nodes);
  say(`${publicKeys.length} nodes enrolled after ${seconds(startedMs)} s`);
}

/** Waits until all agents are connected, then measures for the configured duration. */
async function run(bench: Bench): Promise<void> {
  const { servers, fleet } = bench;
  const { publicKeys } = fleet;
  const startedMs = performance.now();
  await fleet.connect(servers.map(({ url, serverKey }) => ({ url, serverKey })));
  for (let looks = 1; ; looks += 1) {
    const { connected, troubles } = await fleet.look();
    if (connected === publicKeys.length) break;
    if (looks % 20 === 0) say(`  ${connected} connected after ${seconds(startedMs)} s`);
    if (performance.now() - startedMs > CONNECT_MS_MAX) {
      throw new Error(`${connected} of ${publicKeys.length} connected: ${troubles.at(-1)}`);
    }
    await sleep(250);
  }
  say(`all connected after ${seconds(startedMs)} s`);
  await watch(bench, START_UP_MS / 60_000);
  for (let turns = 0; turns < 60 && (await fleet.look()).waiting > publicKeys.length / 4; turns++)
    await watch(bench, 0.1);
  say(`measuring after ${seconds(startedMs)} s`);
  for (let left = Number(values.minutes); left > 0; left -= SUMMARY_MINUTES) {
    await measure(bench, Math.min(left, SUMMARY_MINUTES));
  }
}

async function measure(bench: Bench, minutes: number) {
  const pages = openPages(bench.servers[0].url, bench.cookie);
  const tookMs = await watch(bench, minutes);
  const pageMs = await pages.stop();
  const at = (share: number) => Math.round(percentile(tookMs, share));
  const reports = `p50 ${at(0.5)}, p99 ${at(0.99)}, max ${at(1)} ms`;
  say(`${tookMs.length} reports, from creation to acknowledgement: ${reports}`);
  console.table(pageMs);
}

/**
 * Prints a line per poll, since leaks show as memory growth.
 * @returns report latencies
 */
async function watch({ pids, fleet }: Bench, minutes: number): Promise<number[]> {
  const all: number[] = [];
  const startedMs = performance.now();
  const endMs = startedMs + minutes * 60_000;
  let cpuBefore = pids.map(cpuSeconds);
  while (performance.now() < endMs) {
    const fromMs = performance.now();
    await sleep(LOOK_EVERY_MS);
    const { connected, waiting, tookMs, troubles } = await fleet.look();
    for (const one of tookMs) all.push(one);
    const elapsedSeconds = (performance.now() - fromMs) / 1_000;
    const cpu = pids.map(cpuSeconds);
    const percent = cpu.map((spent, at) => ((spent - cpuBefore[at]) / elapsedSeconds) * 100);
    const line = [
      `${seconds(startedMs).padStart(6)} s`,
      `${connected} connected`,
      `${Math.round(tookMs.length / elapsedSeconds)} reports/s`,
      `p99 ${Math.round(percentile(tookMs, 0.99))} ms`,
      `${waiting} waiting`,
      `CPU ${percent.map(Math.round).join(' / ')} %`,
      `${pids.map((pid) => Math.round(memoryBytes(pid).pss / MIB)).join(' / ')} MB`,
      ...(troubles.length === 0 ? [] : [`${troubles.length} troubles: ${troubles.at(-1)}`]),
    ];
    say(line.join(', '));
    cpuBefore = cpu;
  }
  return all;
}

function report({ acknowledged, missing, wrong }: ReadBack): void {
  say(`${acknowledged} samples acknowledged, ${missing} of them missing, ${wrong} wrong`);
  say(`load ${loadavg()[0]?.toFixed(1)}`);
  if (acknowledged === 0 || missing + wrong > 0) process.exitCode = 1;
}

function seconds(sinceMs: number): string {
  return ((performance.now() - sinceMs) / 1_000).toFixed(1);
}

function say(line: string): void {
  console.info(line);
}

await main();
process.exit();
