import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { seriesKey } from '@/common/base/metric';
import { NO_SAMPLES } from '@/common/metrics/series/samples';
import { eachSample } from '@/common/protocol/sample-frame';
import type { Database } from '@/server/db/database';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import type { Acknowledged } from './fleet-process';
import { type Recording, replay } from './recording';

export interface ReadBack {
  acknowledged: number;
  /** Acknowledged samples that are missing. */
  missing: number;
  /** Samples stored with a wrong value. */
  wrong: number;
}

const PROGRESS_AGENTS = 250;

/** Reads every acknowledged sample of a fleet after its servers have stopped. */
export async function readBack(
  database: Database,
  store: SampleStore,
  file: string,
  recording: Recording,
): Promise<ReadBack> {
  const found: ReadBack = { acknowledged: 0, missing: 0, wrong: 0 };
  const reports = recording.reports.map(({ atMs, frames }) => ({ atMs, frames, documents: [] }));
  for await (const line of createInterface({ input: createReadStream(file) })) {
    const sent = JSON.parse(line) as Acknowledged;
    if (sent.agent > 0 && sent.agent % PROGRESS_AGENTS === 0)
      console.info(`  ${sent.agent} agents verified, ${found.missing + found.wrong} samples lost`);
    await compare(database, store, sent, { found, recording: { ...recording, reports } });
  }
  return found;
}

async function compare(
  database: Database,
  store: SampleStore,
  { agent, nodeId, startMs, frames: count }: Acknowledged,
  { found, recording }: { found: ReadBack; recording: Recording },
): Promise<void> {
  const { rows } = await database.query('SELECT id, key FROM "Series" WHERE "nodeId" = $1', [
    nodeId,
  ]);
  const idOf = new Map(rows.map(({ id, key }) => [key, id]));
  const frames = [];
  for (const report of replay(recording, agent, startMs)) {
    if (frames.length >= count) break;
    frames.push(...report.frames);
  }
  frames.sort((a, b) => a.atMs - b.atMs);
  const stored = await store.samples(
    [...idOf.values()],
    frames[0]?.atMs ?? 0,
    (frames.at(-1)?.atMs ?? 0) + 1,
  );
  // VictoriaMetrics rounds fractions.
  const tolerance = store.stats().external ? 1e-9 : 0;
  const cursors = [];
  for (const series of recording.series)
    cursors[series.slot] = { ...(stored.get(idOf.get(seriesKey(series))) ?? NO_SAMPLES), at: 0 };
  for (const frame of frames) {
    eachSample(frame, (slot, value) => {
      const cursor = cursors[slot];
      while (cursor.times[cursor.at] < frame.atMs) cursor.at += 1;
      found.acknowledged += 1;
      if (cursor.times[cursor.at] !== frame.atMs) found.missing += 1;
      else if (!(Math.abs(cursor.values[cursor.at] - value) <= tolerance * Math.abs(value)))
        found.wrong += 1;
    });
  }
}
