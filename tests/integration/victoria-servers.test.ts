import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Client } from 'pg';
import { expect, test } from 'vitest';
import { bareEnvironment } from '../scripts/launched';
import { testFolder } from '../server/db/transfer/transfer-rig';
import { createTestPostgres, onPostgres } from '../support/test-postgres';
import { ageQueue, TestVictoria } from '../support/test-victoria';
import { PageSocket, setUpAccount } from './page-socket';
import { AgentProcess, ServerProcess } from './several-servers';

const SERIES = 200;

async function copySamples(data: string): Promise<string> {
  const command = ['dist/server/cli.mjs', 'copy-samples', '--data', data];
  return (await promisify(execFile)(process.execPath, command, { env: bareEnvironment() })).stdout;
}

test.skipIf(!onPostgres)(
  'copy-samples waits until a new VictoriaMetrics is verified',
  { timeout: 180_000 },
  async () => {
    using folder = testFolder();
    await using database = await createTestPostgres();
    await using engine = await TestVictoria.start();
    const server = new ServerProcess(folder.path);
    try {
      await server.start(database.url, { OPSBRO_VICTORIAMETRICS: engine.url });
      await engine.reset();
      expect(await copySamples(folder.path)).toMatch(/Copied \d+ series/);
    } finally {
      await server.end('SIGTERM');
    }
  },
);

test.skipIf(!onPostgres)(
  'no acknowledged sample is lost when a server and VictoriaMetrics are killed under load',
  { timeout: 240_000 },
  async () => {
    using folder = testFolder();
    await using database = await createTestPostgres();
    await using engine = await TestVictoria.start();
    const environment = { OPSBRO_VICTORIAMETRICS: engine.url };
    const agent = new AgentProcess('web', join(folder.path, 'web'));
    const one = new ServerProcess(join(folder.path, 'one'));
    let two: ServerProcess | undefined;
    const startMs = Math.floor(Date.now() / 1_000) * 1_000 - 3_600_000;
    const acknowledged: number[] = [];
    let written = 0;
    let isLoading = true;

    /** Write N has the value N at second N. */
    async function load({ client }: PageSocket): Promise<void> {
      while (isLoading) {
        const number = written++;
        const series = Array.from({ length: SERIES }, (_, index) => ({
          labels: { __name__: 'load', index: String(index) },
          samples: [[startMs + number * 1_000, number]],
        }));
        await client.metrics.write.mutate({ series });
        acknowledged.push(number);
        await sleep(50);
      }
    }
    const moreWrites = (count: number) =>
      expect.poll(() => acknowledged.length).toBeGreaterThan(acknowledged.length + count);

    try {
      // The first server holds the claims.
      await one.start(database.url, environment);
      two = new ServerProcess(join(folder.path, 'two'), one);
      await two.start(database.url, environment);
      await setUpAccount(one);
      await one.enrol(agent);
      agent.start(one);
      using first = await PageSocket.open(one);
      using second = await PageSocket.open(two);
      const live: unknown[] = [];
      const select = [{ metric: 'loadaverage.load1', labels: {} }];
      second.client.metrics.watch.subscribe(
        { nodeId: agent.nodeId, select },
        { onData: (event) => live.push(event) },
      );
      await expect.poll(() => live.length).toBeGreaterThan(1);

      void load(first).catch(() => undefined);
      const loading = load(second);
      await moreWrites(60);
      await one.end('SIGKILL');
      await moreWrites(20);
      await engine.kill();
      await moreWrites(20);
      isLoading = false;
      await loading;
      // Shortens the wait until an unconfirmed batch counts as lost.
      const sql = new Client({ connectionString: database.url });
      await sql.connect();
      await ageQueue(sql, 35).finally(() => sql.end());
      await engine.resume();

      async function missing(): Promise<number[]> {
        const { series } = await second.client.metrics.rangeQuery.query({
          query: 'sum(load + 1)',
          ...{ fromMs: startMs, toMs: startMs + written * 1_000, step: '1s' },
        });
        const sums = new Map(series[0]?.samples);
        return acknowledged.filter(
          (number) => sums.get(startMs + number * 1_000) !== SERIES * (number + 1),
        );
      }
      await expect.poll(missing, { timeout: 100_000, interval: 1_000 }).toEqual([]);

      expect(await copySamples(join(folder.path, 'two'))).toMatch(/Copied \d{3,} series/);
    } finally {
      isLoading = false;
      for (const running of [agent, one, two]) await running?.end('SIGTERM');
    }
  },
);
