import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Sql } from '@/server/db/database';
import type { VictoriaConfig } from '@/server/metrics/victoria/victoria-config';

const PROGRAM = 'victoria-metrics';
const FLAGS = ['-retentionPeriod=50y', '-dedup.minScrapeInterval=1ms'];

export const hasVictoria = spawnSync(PROGRAM, ['--version']).error === undefined;

/** Debian's VictoriaMetrics on a loopback port. */
export class TestVictoria implements AsyncDisposable {
  readonly url: string;
  readonly config: VictoriaConfig;
  readonly #folder = mkdtempSync(join(tmpdir(), 'opsbro-victoria-'));
  readonly #flags: readonly string[];
  #child: ChildProcess | undefined;

  static async start(flags = FLAGS): Promise<TestVictoria> {
    const probe = createServer().listen(0, '127.0.0.1');
    await once(probe, 'listening');
    const engine = new TestVictoria((probe.address() as AddressInfo).port, flags);
    await once(probe.close(), 'close');
    await engine.resume();
    return engine;
  }

  private constructor(port: number, flags: readonly string[]) {
    this.url = `http://127.0.0.1:${port}`;
    this.config = { writeUrl: this.url, readUrl: `${this.url}/prometheus`, queueBytesMax: 1e9 };
    this.#flags = [
      ...flags,
      `-httpListenAddr=127.0.0.1:${port}`,
      `-storageDataPath=${this.#folder}`,
    ];
  }

  get pid(): number {
    return this.#child?.pid ?? 0;
  }

  async resume(): Promise<void> {
    const child = spawn(PROGRAM, [...this.#flags, '-memory.allowedBytes=1GB'], { stdio: 'ignore' });
    await once(child, 'spawn');
    this.#child = child;
    while (!(await fetch(`${this.url}/health`).catch(() => undefined))?.ok) {
      if (child.exitCode !== null) throw new Error(`${PROGRAM} exited with ${child.exitCode}`);
      await sleep(20);
    }
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  /** Restarts without any data. */
  async reset(): Promise<void> {
    await this[Symbol.asyncDispose]();
    await this.resume();
  }

  /** Makes all written samples readable. Deleting a series clears the cache of index lookups. */
  async flush(): Promise<void> {
    await fetch(`${this.url}/api/v1/import/prometheus`, { method: 'POST', body: 'flush 1\n' });
    await fetch(`${this.url}/internal/force_flush`);
    await fetch(`${this.url}/api/v1/admin/tsdb/delete_series?match[]=flush`, { method: 'POST' });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** The queue follows the database's clock, which a test cannot advance. */
export async function ageQueue(sql: Sql, seconds: number): Promise<void> {
  await sql.query(
    `UPDATE "SampleQueue" SET "queuedAt" = "queuedAt" - $1::int * interval '1 s',
       "sentAt" = "sentAt" - $1::int * interval '1 s'`,
    [seconds],
  );
}
