import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { NO_SAMPLES, type Samples } from '@/common/metrics/series/samples';
import { systemClock } from '@/common/node/system-clock';
import type { Database } from '@/server/db/database';
import { createSampleStore, type SampleStore } from '@/server/metrics/storage/sample-store';
import { QuietLog } from '../../support/quiet-log';
import type { Acknowledged } from './fleet-process';
import { fleetValue, metricOf, SERIES_PER_AGENT } from './fleet-values';

export interface ReadBack {
  acknowledged: number;
  /** Acknowledged samples that are missing. */
  missing: number;
  /** Samples stored with a wrong value. */
  wrong: number;
}

/** Reads every acknowledged sample of a fleet from the database of a server that has ended. */
export async function readBack(database: Database, file: string): Promise<ReadBack> {
  const store = createSampleStore({ database, clock: systemClock, log: new QuietLog() });
  await store.open();
  const found: ReadBack = { acknowledged: 0, missing: 0, wrong: 0 };
  for await (const line of createInterface({ input: createReadStream(file) })) {
    await compare(database, store, JSON.parse(line) as Acknowledged, found);
  }
  await store.close();
  return found;
}

async function compare(
  database: Database,
  store: SampleStore,
  { agent, nodeId, atMs }: Acknowledged,
  found: ReadBack,
): Promise<void> {
  const { rows } = await database.query<{ id: number; metric: string }>(
    'SELECT id, metric FROM "Series" WHERE "nodeId" = $1',
    [nodeId],
  );
  const idOf = new Map(rows.map(({ id, metric }) => [metric, id]));
  const ids = rows.map(({ id }) => id);
  const stored = await store.samples(ids, atMs[0] ?? 0, (atMs.at(-1) ?? 0) + 1);
  for (let slot = 0; slot < SERIES_PER_AGENT; slot += 1) {
    const valueAt = new Map(pairs(stored.get(idOf.get(metricOf(slot)) ?? -1)));
    found.acknowledged += atMs.length;
    found.missing += atMs.filter((one) => !valueAt.has(one)).length;
    found.wrong += atMs.filter((one) => {
      return valueAt.has(one) && valueAt.get(one) !== fleetValue(agent, slot, one);
    }).length;
  }
}

function pairs({ times, values }: Samples = NO_SAMPLES): [number, number][] {
  return Array.from(times, (atMs, index) => [atMs, values[index] ?? Number.NaN]);
}
