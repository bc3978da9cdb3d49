import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** A store that takes remote write, started for one run. */
export interface RunningStore {
  readonly pid: number;
  readonly writeUrl: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Flushes in-memory data to disk and compacts it. */
  settle(): Promise<void>;
  stop(): Promise<void>;
}

export interface StoreKind {
  readonly name: string;
  /** Debian package name. */
  readonly package: string;
  readonly program: string;
  start(directory: string): Promise<RunningStore>;
  readonly language: 'promql' | 'influxql';
}

const READY_MS_MAX = 60_000;

const STORES: readonly StoreKind[] = [
  {
    name: 'VictoriaMetrics',
    package: 'victoria-metrics',
    program: '/usr/bin/victoria-metrics',
    language: 'promql',
    async start(directory) {
      const url = 'http://127.0.0.1:28428';
      const store = await run(this.program, directory, `${url}/health`, [
        ...[`-storageDataPath=${directory}/data`, '-httpListenAddr=127.0.0.1:28428'],
        ...['-retentionPeriod=12', '-search.latencyOffset=0s'],
      ]);
      const settle = async () => {
        await fetch(`${url}/internal/force_flush`);
        await fetch(`${url}/internal/force_merge`);
        await sleep(5_000);
      };
      return { ...store, settle, writeUrl: `${url}/api/v1/write`, headers: {} };
    },
  },
  {
    name: 'Prometheus',
    package: 'prometheus',
    program: '/usr/bin/prometheus',
    language: 'promql',
    async start(directory) {
      const url = 'http://127.0.0.1:29090';
      // Otherwise it rejects an hour once another connection has started the next one.
      const settings = 'storage:\n  tsdb:\n    out_of_order_time_window: 1d\n';
      writeFileSync(join(directory, 'p.yml'), settings);
      const store = await run(this.program, directory, `${url}/-/ready`, [
        ...[`--config.file=${directory}/p.yml`, `--storage.tsdb.path=${directory}/data`],
        ...['--web.listen-address=127.0.0.1:29090', '--web.enable-remote-write-receiver'],
        ...['--storage.tsdb.retention.time=30d', '--query.max-samples=200000000'],
      ]);
      return { ...store, settle: async () => {}, writeUrl: `${url}/api/v1/write`, headers: {} };
    },
  },
  {
    name: 'InfluxDB',
    package: 'influxdb',
    program: '/usr/bin/influxd',
    language: 'influxql',
    async start(directory) {
      const url = 'http://127.0.0.1:28086';
      writeFileSync(join(directory, 'i.toml'), influxSettings(directory));
      const store = await run(this.program, directory, `${url}/ping`, [
        ...['-config', join(directory, 'i.toml')],
      ]);
      await fetch(`${url}/query?q=${encodeURIComponent('CREATE DATABASE b')}`, { method: 'POST' });
      // It flushes and compacts its cache after a period without writes, see the settings.
      const settle = () => sleep(40_000);
      return { ...store, settle, writeUrl: `${url}/api/v1/prom/write?db=b`, headers: {} };
    },
  },
];

function influxSettings(directory: string): string {
  return `reporting-disabled = true
bind-address = "127.0.0.1:28088"
[meta]
  dir = "${directory}/meta"
[data]
  dir = "${directory}/data"
  wal-dir = "${directory}/wal"
  index-version = "inmem"
  cache-max-memory-size = "4g"
  query-log-enabled = false
  max-series-per-database = 0
  max-values-per-tag = 0
  cache-snapshot-write-cold-duration = "5s"
  compact-full-write-cold-duration = "10s"
[monitor]
  store-enabled = false
[http]
  bind-address = "127.0.0.1:28086"
  log-enabled = false
  max-body-size = 0
`;
}

/** @param readyUrl readiness endpoint; `undefined` if there is none */
export async function run(
  program: string,
  directory: string,
  readyUrl: string | undefined,
  words: readonly string[],
) {
  if (readyUrl !== undefined && (await answers(readyUrl))) {
    throw new Error(`Something answers at ${readyUrl} already: end the other benchmark first.`);
  }
  mkdirSync(directory, { recursive: true });
  const child = spawn(program, words, { cwd: directory, stdio: 'ignore' });
  process.once('exit', () => child.kill('SIGKILL'));
  const gone = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const endMs = performance.now() + READY_MS_MAX;
  while (readyUrl !== undefined && !(await answers(readyUrl))) {
    if (performance.now() > endMs || child.exitCode !== null) {
      child.kill('SIGKILL');
      throw new Error(`${program} did not start`);
    }
    await sleep(50);
  }
  const stop = async () => {
    child.kill('SIGTERM');
    await gone;
  };
  return { pid: child.pid ?? 0, stop };
}

function answers(url: string): Promise<boolean> {
  return fetch(url).then(
    ({ ok }) => ok,
    () => false,
  );
}

/** Returns the installed stores and prints install instructions for the others. */
export function installedStores(): readonly StoreKind[] {
  return STORES.filter(({ name, package: wanted, program }) => {
    if (existsSync(program)) return true;
    console.info(`${name} is left out: apt-get install ${wanted}`);
    return false;
  });
}
