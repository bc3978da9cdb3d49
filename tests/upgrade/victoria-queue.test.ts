import { join } from 'node:path';
import pg from 'pg';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startPostgres } from '@/scripts/lib/postgres.mjs';
import { TestVictoria } from '../support/test-victoria';
import { Deployment } from './support/deployment';
import { CURRENT, RELEASE_3 } from './support/paths';
import { ADMIN, createAccounts } from './support/populate';
import { eventually } from './support/processes';
import type { ServerUnderTest } from './support/server-under-test';
import { storedSamples } from './support/stored-state';

const startMs = Math.floor(Date.now() / 60_000) * 60_000 - 3_600_000;
const samples = Array.from({ length: 40 }, (_, at) => [startMs + at * 60_000, at * 1.25 - 7]);
const [delivered, queued] = [samples.slice(0, 20), samples.slice(20)];

const postgres = await startPostgres();
const deployment = new Deployment(postgres.url);
const backup = join(deployment.directory, 'release.backup');
let victoria: TestVictoria;
let server: ServerUnderTest;

async function write(samples: number[][]): Promise<void> {
  const series = [{ labels: { __name__: 'orders', shop: 'east' }, samples }];
  expect(await server.mutate('metrics.write', { series })).toMatchObject({ samples: 20 });
}

async function expectSamples(expected: number[][]): Promise<void> {
  const create = ['tokens', 'create', crypto.randomUUID(), '--user', ADMIN, '--scope', '*:read'];
  const { token } = await server.cli(...create);
  const read = async () => {
    await victoria.flush();
    return storedSamples(server, token, 'orders{shop="east"}');
  };
  await expect.poll(read, { interval: 1_000 }).toEqual(expected);
}

/** The release keeps sent rows for a minute. The current build must not be able to resend them. */
async function untilQueueIsEmpty(): Promise<void> {
  const client = new pg.Client(server.variables.DATABASE_URL);
  await client.connect();
  await eventually(async () => {
    await victoria.flush();
    expect((await client.query('SELECT FROM "SampleQueue"')).rowCount).toBe(0);
  }, 2_000).finally(() => client.end());
}

beforeAll(async () => {
  victoria = await TestVictoria.start();
  server = await deployment.server(RELEASE_3.installation, 'server');
  server.variables.OPSBRO_VICTORIAMETRICS = victoria.url;
  await server.start();
  await createAccounts(server);
  await write(delivered);
  await untilQueueIsEmpty();
  await victoria.kill();
  await write(queued);
  await server.cli('backup', '--to', backup);
  await server.stop();
});

afterAll(async () => {
  await deployment.close();
  await victoria?.[Symbol.asyncDispose]();
  postgres.stop();
});

test('samples that release 3 queued are delivered, and continue the series that it sent', async () => {
  await victoria.resume();
  server.installation = CURRENT;
  await server.start();
  await expectSamples(samples);
});

test('the queue in its backup is delivered from the embedded database', async () => {
  await server.stop();
  await victoria.reset();
  server = await deployment.server(CURRENT, 'restored');
  delete server.variables.DATABASE_URL;
  server.variables.OPSBRO_VICTORIAMETRICS = victoria.url;
  await server.cli('restore', backup);
  await server.start();
  await expectSamples(queued);
});
