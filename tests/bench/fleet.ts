/**
 * A simulated fleet on one server, with real connections. Each host replays the series, checks
 * and inventory of a real agent. The first run records it under an accelerated clock, in half a minute;
 * `--recording FILE` replaces the cached file. Pages are loaded meanwhile, and every acknowledged
 * sample is verified.
 *
 *     npm run bench:fleet -- --agents 2000 --minutes 3
 *
 * Equivalent to `npm run bench -- fleet`. `--postgres` uses Debian's PostgreSQL instead of the
 * embedded database, and `--profile` writes a server CPU profile to a folder. Exits with 1 if an
 * acknowledged sample is missing. `--minutes 0` ends once the fleet has joined, and `--checkout DIR`
 * runs the server and records the agent that are built there. `--quiet 1` first measures a minute
 * without pages.
 *
 * `--victoria` stores the samples in VictoriaMetrics, and `--servers 2` divides the agents between two
 * servers. Both imply `--postgres`.
 *
 * `--seal 3` sets the clocks so that an hour is due for sealing three minutes after the start, and
 * measures until it is sealed. With `--past 60`, each host first backfills that many minutes of the
 * hour, which the server holds in memory.
 *
 * `--limit 9` ends joining and measuring nine minutes after the start. The run then prints the
 * figures so far, verifies the samples and exits with 1. By default, only joining and the backlog are
 * limited, to 20 minutes each.
 */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { HOUR_MS, MINUTE_MS } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { createClient } from '@/server/api/client/create-client';
import { openDatabase } from '@/server/db/open-database';
import { createSampleStore } from '@/server/metrics/storage/sample-store';
import { VictoriaSampleStore } from '@/server/metrics/victoria/victoria-sample-store';
import { QuietLog } from '../support/quiet-log';
import { ageQueue, TestVictoria } from '../support/test-victoria';
import { startBenchPostgres } from './bench-postgres';
import { type BenchServer, startBenchServer } from './bench-server';
import { setTimeOfHour } from './clock-flag';
import { firstAccount, tokenOf } from './first-account';
import { type FleetProcess, startFleet } from './fleet/fleet-process';
import { openPages } from './fleet/page-times';
import { type ReadBack, readBack } from './fleet/read-back';
import { recordAgent } from './fleet/record-agent';
import { readRecording, START_UP_MS } from './fleet/recording';
import { watchSealing } from './fleet/sealing-watch';
import { exportSamples } from './fleet/victoria-export';
import { percentile } from './percentile';
import { cpuSeconds, memoryBytes, peakBytes } from './process-meter';

const { values } = parseArgs({
  options: {
    agents: { type: 'string', default: '2000' },
    minutes: { type: 'string', default: '3' },
    postgres: { type: 'boolean', default: false },
    victoria: { type: 'boolean', default: false },
    servers: { type: 'string', default: '1' },
    quiet: { type: 'string', default: '0' },
    seal: { type: 'string' },
    limit: { type: 'string', default: 'Infinity' },
    past: { type: 'string', default: '0' },
    checkout: { type: 'string', default: '.' },
    recording: { type: 'string' },
    profile: { type: 'string' },
  },
});

const LOOK_EVERY_MS = 10_000;
/** Long runs are summarised in intervals to reveal a slowdown. */
const SUMMARY_MINUTES = 30;
const CONNECT_MINUTES_MAX = 20;
const MIB = 1024 * 1024;
/** The server seals an hour this long after its end. */
const SEAL_GRACE_MS = 2 * MINUTE_MS;

async function main(): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-fleet-'));
  const file = values.recording ?? cachedRecording();
  if (!existsSync(file)) await recordAgent(join(work, 'recorded'), file, values.checkout);
  const recording = readRecording(file);
  say(`${recording.series.length} series per agent`);
  const isShared = values.postgres || values.victoria || Number(values.servers) > 1;
  const postgres = isShared ? startBenchPostgres() : undefined;
  const victoria = values.victoria ? await TestVictoria.start() : undefined;
  const url = postgres?.url('source');
  const { flag, pastFromMs, sealMs } = await setClock();
  const isAtLimit = lasting(Number(values.limit));
  const fleet = await startFleet(Number(values.agents), pastFromMs, file, flag);
  const servers = await startServers(work, flag, {
    ...(url && { DATABASE_URL: url }),
    ...(victoria && { OPSBRO_VICTORIAMETRICS: victoria.url }),
  });
  const pids = [...servers, victoria, postgres].flatMap((one) => one?.pid ?? []);
  try {
    const acknowledged = join(work, 'acknowledged');
    const cookie = await firstAccount(servers[0]);
    await admitAll(servers[0], fleet);
    await run({ servers, pids, fleet, cookie, sealMs, isAtLimit });
    if (await isAtLimit()) fail(`reached --limit ${values.limit}, so the figures are partial`);
    const unacknowledged = await fleet.finish(acknowledged);
    if (unacknowledged > 0) say(`${unacknowledged} reports were still queued on the agents`);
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
    say(`verified after ${seconds(stoppingMs)} s`);
  } finally {
    fleet.kill();
    for (const server of servers) await server.stop();
    postgres?.stop();
    await victoria?.[Symbol.asyncDispose]();
    rmSync(work, { recursive: true, force: true });
  }
}

function cachedRecording(): string {
  const agent = createHash('sha256')
    .update(readFileSync(join(values.checkout, 'dist/agent/opsbro.mjs')))
    .digest('hex');
  return `node_modules/.cache/opsbro/fleet-recording-${agent.slice(0, 16)}`;
}

/** Without `--seal`, the run starts after a sealing, so that it does not depend on the time of day. */
async function setClock() {
  const pastMs = Number(values.past) * MINUTE_MS;
  if (values.seal === undefined) {
    const flag = await setTimeOfHour(Math.max(SEAL_GRACE_MS, Math.min(pastMs, HOUR_MS - 1)));
    return { flag, pastFromMs: pastMs > 0 ? Date.now() - pastMs : undefined, sealMs: undefined };
  }
  if (values.victoria) throw new Error('--seal needs the embedded store; omit --victoria');
  const dueInMs = Number(values.seal) * MINUTE_MS;
  const flag = await setTimeOfHour(HOUR_MS + SEAL_GRACE_MS - dueInMs);
  const endMs = Math.round((Date.now() + dueInMs - SEAL_GRACE_MS) / HOUR_MS) * HOUR_MS;
  // Agents that join after the hour's last minute backfill it, so that all series are sealed.
  const pastFromMs = endMs - Math.max(pastMs, MINUTE_MS);
  return { flag, pastFromMs, sealMs: endMs + SEAL_GRACE_MS };
}

async function startServers(work: string, clock: string, environment): Promise<BenchServer[]> {
  const profile = values.profile
    ? ['--cpu-prof', '--cpu-prof-interval=10000', `--cpu-prof-dir=${values.profile}`]
    : [];
  const options = { environment, checkout: values.checkout, flags: [clock] };
  const servers = [
    await startBenchServer(join(work, '0'), { ...options, flags: [clock, ...profile] }),
  ];
  while (servers.length < Number(values.servers)) {
    const directory = join(work, String(servers.length));
    cpSync(join(work, '0', 'server/keys'), join(directory, 'server/keys'), { recursive: true });
    servers.push(await startBenchServer(directory, options));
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
  return Object.assign(store, { samples: await exportSamples(victoria.url, deps.database) });
}

interface Bench {
  readonly servers: readonly BenchServer[];
  /** The servers, then VictoriaMetrics and PostgreSQL if they are used. */
  readonly pids: readonly number[];
  readonly fleet: FleetProcess;
  readonly cookie: string;
  /** When the hour is due for sealing. */
  readonly sealMs: number | undefined;
  readonly isAtLimit: IsOver;
}

async function admitAll(server: BenchServer, { publicKeys }: FleetProcess): Promise<void> {
  const startedMs = performance.now();
  const nodes = publicKeys.map((key, agent) => {
    return { publicKey: Buffer.from(key, 'base64'), hostname: `fleet-${agent}` };
  });
  await server.admitAll(nodes);
  say(`${publicKeys.length} nodes enrolled after ${seconds(startedMs)} s`);
}

/** Waits until all agents have joined, then measures for the configured duration. */
async function run(bench: Bench): Promise<void> {
  const { fleet, sealMs } = bench;
  const startedMs = performance.now();
  if (!(await connectAll(bench))) return;
  if (sealMs === undefined && Number(values.minutes) === 0) return;
  const hasStarted = lasting(Number(values.past) > 0 ? 0 : START_UP_MS / MINUTE_MS);
  const hasBacklog = async () => (await fleet.look()).waiting > fleet.publicKeys.length / 4;
  const isSettled = async () => (await hasStarted()) && !(await hasBacklog());
  const isLate = lasting(CONNECT_MINUTES_MAX);
  const isSealDue = () => sealMs !== undefined && Date.now() > sealMs - LOOK_EVERY_MS;
  await watch(bench, async () => isSealDue() || (await isSettled()) || (await isLate()));
  say(`measuring after ${seconds(startedMs)} s`);
  if (sealMs !== undefined) return measureSealing(bench, sealMs);
  sayLatency('reports without pages', await watch(bench, lasting(Number(values.quiet))));
  for (let left = Number(values.minutes); left > 0; left -= SUMMARY_MINUTES) {
    await measure(bench, lasting(Math.min(left, SUMMARY_MINUTES)));
  }
}

/**
 * An agent has joined once its definitions and first check results are acknowledged.
 * @returns whether all have joined
 */
async function connectAll({ servers, fleet, pids, isAtLimit }: Bench): Promise<boolean> {
  const agents = fleet.publicKeys.length;
  const startedMs = performance.now();
  const cpuBefore = [fleet.pid, ...pids].map(cpuSeconds);
  const isLate = lasting(CONNECT_MINUTES_MAX);
  const routineMs: number[] = [];
  const lost: string[] = [];
  let joined = 0;
  await fleet.connect(servers.map(({ url, serverKey }) => ({ url, serverKey })));
  for (let looks = 1, wasConnected = false; joined < agents; looks += 1) {
    if ((await isAtLimit()) || (await isLate())) break;
    await sleep(250);
    const { connected, troubles, routineTookMs, ...look } = await fleet.look();
    joined = look.joined;
    routineMs.push(...routineTookMs);
    lost.push(...troubles);
    if (connected === agents && !wasConnected) say(`all connected after ${seconds(startedMs)} s`);
    wasConnected ||= connected === agents;
    if (looks % 40 === 0)
      say(`  ${connected} connected and ${joined} joined after ${seconds(startedMs)} s`);
  }
  const [generatorMs, ...serverMs] = [fleet.pid, ...pids].map((pid, at) =>
    Math.round(((cpuSeconds(pid) - cpuBefore[at]) * 1_000) / Math.max(1, joined)),
  );
  const cpu = `${serverMs.join(' / ')} CPU ms each, and ${generatorMs} in the load generator`;
  (joined === agents ? say : fail)(
    `${joined} of ${agents} joined after ${seconds(startedMs)} s, ${cpu}`,
  );
  if (lost.length > 0) say(`${lost.length} connections lost meanwhile, last: ${lost.at(-1)}`);
  sayLatency('reports of joined agents meanwhile', routineMs);
  return joined === agents;
}

async function measureSealing(bench: Bench, sealMs: number): Promise<void> {
  if (Date.now() > sealMs) say('the hour was due before the fleet had joined; raise --seal');
  const token = await tokenOf(bench.servers[0], bench.cookie);
  const isSealed = watchSealing(bench.servers.map(({ url }) => createClient({ url, token })));
  // The server looks for a finished hour once a minute.
  const endMs = Math.max(sealMs, Date.now()) + MINUTE_MS;
  await measure(bench, async () => (await isSealed()) && Date.now() > endMs);
}

type IsOver = () => Promise<boolean>;

function lasting(minutes: number): IsOver {
  const endMs = performance.now() + minutes * MINUTE_MS;
  return async () => performance.now() >= endMs;
}

function sayLatency(what: string, tookMs: readonly number[]): void {
  if (tookMs.length === 0) return;
  const at = (share: number) => Math.round(percentile(tookMs, share));
  const times = `p50 ${at(0.5)}, p99 ${at(0.99)}, max ${at(1)} ms`;
  say(`${tookMs.length} ${what}, from creation to acknowledgement: ${times}`);
}

async function measure(bench: Bench, isOver: IsOver) {
  const pages = openPages(bench.servers[0].url, bench.cookie);
  const tookMs = await watch(bench, isOver);
  sayLatency('reports', tookMs);
  const { times, failures } = await pages.stop();
  console.table(times);
  if (failures.length > 0) fail(`${failures.length} pages failed, last: ${failures.at(-1)}`);
}

/**
 * Prints a line per poll, since leaks show as memory growth.
 * @returns report latencies
 */
async function watch({ pids, fleet, isAtLimit }: Bench, isOver: IsOver): Promise<number[]> {
  const all: number[] = [];
  const startedMs = performance.now();
  const cpuAtStart = pids.map(cpuSeconds);
  let cpuBefore = cpuAtStart;
  while (!(await isAtLimit()) && !(await isOver())) {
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
  const mean = cpuBefore.map(
    (spent, at) => ((spent - cpuAtStart[at]) * 100) / Number(seconds(startedMs)),
  );
  if (all.length > 0) say(`mean CPU ${mean.map((share) => share.toFixed(1)).join(' / ')} %`);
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

function fail(line: string): void {
  say(line);
  process.exitCode = 1;
}

function say(line: string): void {
  console.info(line);
}

await main();
process.exit();
