import { join } from 'node:path';
import { systemClock } from '@/common/node/system-clock';
import { openDatabase } from '@/server/db/open-database';
import { createSampleStore } from '@/server/metrics/storage/sample-store';
import { QuietLog } from '../../support/quiet-log';
import { startBenchServer } from '../bench-server';
import { firstAccount, tokenOf } from '../first-account';
import { floodByAgents } from './agent-flood';
import { type Flooded, flood } from './flood';
import type { Lane, Load } from './load';
import { ask } from './questions';

interface Bodies {
  readonly requests: readonly (readonly Lane[])[];
  readonly samples: number;
}

export interface Found {
  readonly flooded: Flooded;
  readonly bytesPerSample: number;
  readonly questions: Readonly<Record<string, number>>;
}

/** Measures OpsBro through remote write, like its peers, and through agent reports. */
export async function measureOpsbro(
  work: string,
  clock: string,
  { day, crowd, crowdLoad, endS }: { day: Bodies; crowd: Bodies; crowdLoad: Load; endS: number },
): Promise<Found & { readonly byAgents: Flooded }> {
  const directory = join(work, 'opsbro');
  const server = await startBenchServer(directory, { flags: [clock] });
  try {
    const headers = {
      authorization: `Bearer ${await tokenOf(server, await firstAccount(server))}`,
    };
    const writer = () => ({
      ...{ pid: server.pid, writeUrl: `${server.url}/api/prometheus/api/v1/write`, headers },
    });
    await flood(writer(), day.requests, day.samples);
    await server.stop();
    const bytesPerSample = await sealedBytesEach(directory, day.samples);
    await server.start();
    const url = `${server.url}/api/prometheus/api/v1/query_range`;
    const questions = await ask('promql', { url, headers, endS });
    const flooded = await flood(writer(), crowd.requests, crowd.samples);
    const byAgents = await floodByAgents(server, crowdLoad);
    return { flooded, bytesPerSample, questions, byAgents };
  } finally {
    await server.stop();
  }
}

/**
 * Size of the sample tables and indexes after sealing, which happens two minutes after each hour.
 */
async function sealedBytesEach(directory: string, samples: number): Promise<number> {
  const pg = join(directory, 'server', 'pg');
  const log = new QuietLog();
  const database = await openDatabase({ directory: pg, clock: systemClock, log });
  const store = createSampleStore({ database, clock: systemClock, log });
  await store.open();
  await store.seal();
  await store.checkpoint();
  const { openSamples } = store.stats();
  if (openSamples > 0) throw new Error(`${openSamples} samples were not sealed`);
  const { rows } = await database.query<Record<'chunks' | 'groups' | 'weeks', number>>(
    `SELECT sum(length(data))::float8 AS chunks, pg_total_relation_size('"SampleGroup"')::float8 AS groups,
       pg_total_relation_size('"SampleWeek"')::float8 AS weeks FROM "SampleGroup"`,
  );
  await store.close();
  await database.close();
  const { chunks = 0, groups = 0, weeks = 0 } = rows[0] ?? {};
  const parts = { chunks, 'their rows and indexes': groups - chunks, 'roll-ups': weeks };
  const told = Object.entries(parts).map(
    ([name, bytes]) => `${name} ${(bytes / samples).toFixed(2)}`,
  );
  console.info(`bytes a sample of ours: ${told.join(', ')}`);
  return (groups + weeks) / samples;
}
