/**
 * Compares the series store with VictoriaMetrics, Prometheus and InfluxDB, one at a time in the
 * same run: a flood from 1,000 hosts with 100 series each, disk usage per hour and three queries.
 * All receive the same remote write requests; OpsBro also receives the data as reports from 1,000
 * agents.
 *
 *     npm run bench -- series [rounds of the flood] [hosts] [stores, such as VictoriaMetrics,Prometheus]
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeOfHour } from './clock-flag';
import { flood } from './series/flood';
import { type Load, STEP_MS, samplesOf, writeRequests } from './series/load';
import { type Found, measureOpsbro } from './series/opsbro';
import { ask } from './series/questions';
import { installedStores, type StoreKind } from './series/stores';

const HOUR_MS = 3_600_000;
const RUN_MS = 8 * 60_000;
const rounds = Number(process.argv[2] ?? 60);
/**
 * The flood uses the current hour, like live samples. OpsBro would seal a past hour during the run
 * at four times the cost, so its clock shows a time with room for the flood before it.
 */
const clock = await setTimeOfHour(Math.min(Math.max(rounds, 18) * STEP_MS, HOUR_MS - RUN_MS));
const endMs = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;
const endS = endMs / 1_000;
const hosts = Number(process.argv[3] ?? 1_000);
const peers = process.argv[4]?.split(',');

/** One series of a day, an hour of a tenth of the hosts, and one series of the others. */
const DAY: readonly Load[] = [
  { hosts: [0, 1], series: 1, rounds: 23 * 360, fromMs: endMs - 24 * HOUR_MS + 10_000 },
  {
    ...{ hosts: [0, hosts / 10], series: 100, lone: hosts - hosts / 10 },
    ...{ rounds: 359, fromMs: endMs - HOUR_MS + 10_000 },
  },
];
const CROWD: Load = { hosts: [0, hosts], series: 100, rounds, fromMs: endMs + STEP_MS };

async function main(): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-series-'));
  const day = bodiesOf(DAY);
  const crowd = bodiesOf([CROWD]);
  const found = new Map<string, Found>();
  try {
    const ours = await measureOpsbro(work, clock, { day, crowd, crowdLoad: CROWD, endS });
    found.set('OpsBro, its agents', { ...ours, flooded: ours.byAgents });
    found.set('OpsBro, remote write', ours);
    for (const kind of installedStores().filter(({ name }) => peers?.includes(name) ?? true)) {
      const measured = await measure(kind, join(work, kind.package), { day, crowd }).catch(leftOut);
      if (measured !== undefined) found.set(kind.name, measured);
    }
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  print(found);
}

function leftOut(error: unknown): undefined {
  console.info(`left out: ${error instanceof Error ? error.message : error}`);
}

type Bodies = ReturnType<typeof bodiesOf>;

function bodiesOf(loads: readonly Load[]) {
  const samples = loads.reduce((sum, load) => sum + samplesOf(load), 0);
  return { requests: loads.map(writeRequests), samples };
}

async function measure(
  kind: StoreKind,
  directory: string,
  { day, crowd }: { readonly day: Bodies; readonly crowd: Bodies },
): Promise<Found> {
  const fresh = (name: string) => {
    mkdirSync(join(directory, name), { recursive: true });
    return kind.start(join(directory, name));
  };
  const old = await fresh('day');
  await flood(old, day.requests, day.samples);
  await old.settle();
  const bytesPerSample = sizeOf(join(directory, 'day')) / day.samples;
  const path = kind.language === 'promql' ? '/api/v1/query_range' : '/query';
  const url = new URL(path, old.writeUrl).href;
  const questions = await ask(kind.language, { url, headers: {}, endS });
  await old.stop();
  const young = await fresh('crowd');
  const flooded = await flood(young, crowd.requests, crowd.samples);
  await young.stop();
  return { flooded, bytesPerSample, questions };
}

function sizeOf(directory: string): number {
  return Number(execFileSync('du', ['-sb', directory], { encoding: 'utf8' }).split('\t', 1)[0]);
}

/** Normalised to VictoriaMetrics = 1. Higher is better for samples, lower for everything else. */
function print(found: ReadonlyMap<string, Found>): void {
  const beside = found.get('VictoriaMetrics');
  const rows: Record<string, Record<string, string>> = {};
  for (const [name, { flooded, bytesPerSample, questions }] of found) {
    const of = (value: number, digits: number, peer: number | undefined) =>
      `${value.toFixed(digits)}${peer === undefined ? '' : ` (${(value / peer).toFixed(2)}×)`}`;
    rows[name] = {
      'k samples/s': of(flooded.perSecond / 1_000, 0, beside && beside.flooded.perSecond / 1_000),
      'CPU µs': of(flooded.cpuMicroseconds, 2, beside?.flooded.cpuMicroseconds),
      'bytes a sample': of(bytesPerSample, 2, beside?.bytesPerSample),
    };
    for (const [question, ms] of Object.entries(questions)) {
      Object.assign(rows[name], { [`${question}, ms`]: of(ms, 1, beside?.questions[question]) });
    }
  }
  console.info(`${samplesOf(CROWD)} samples in the flood; load ${loadavg()[0]?.toFixed(1)}`);
  console.table(rows);
}

await main();
process.exit();
