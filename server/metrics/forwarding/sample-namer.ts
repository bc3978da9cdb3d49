import { asSegment, segmentsOfPath } from '@/common/metrics/graphite/metric-name';
import { labelsOf } from '@/common/metrics/promql/metric-labels';
import type { Database } from '@/server/db/database';
import { readNodeNames } from '../graphite/source-name-queries';
import type { SeriesFrame } from '../storage/sample-store';
import { findSeriesByIds } from '../storage/series-queries';
import type { ForwardedSample } from './forward-target';

type SeriesName = Pick<ForwardedSample, 'labels' | 'path'>;

/** The name cache limit, at about 500 bytes each. Overflow or a node rename clears it. */
const HELD_MAX = 200_000;
const HELD_MS = 600_000;

/** Gives samples the names that they have in `/api/graphite` and `/api/prometheus`. */
export function createSampleNamer(database: Database, clock: { nowMs(): number }) {
  let held = new Map<number, SeriesName | undefined>();
  let heldSinceMs = clock.nowMs();

  async function read(ids: readonly number[]): Promise<void> {
    const nodes = new Map((await readNodeNames(database, (name) => name)).map(pairOf));
    const words = new Map((await readNodeNames(database, asSegment)).map(pairOf));
    const rows = await findSeriesByIds(database, ids);
    for (const id of ids) held.set(id, undefined);
    for (const { id, nodeId, metric, path, labels } of rows) {
      held.set(id, {
        labels: labelsOf(metric, nodes.get(nodeId) ?? nodeId, labels),
        path: [words.get(nodeId) ?? asSegment(nodeId), ...segmentsOfPath(path, labels)].join('.'),
      });
    }
  }

  return async (frames: readonly SeriesFrame[]): Promise<ForwardedSample[]> => {
    if (held.size > HELD_MAX || clock.nowMs() - heldSinceMs > HELD_MS) {
      held = new Map();
      heldSinceMs = clock.nowMs();
    }
    const ids = new Set(frames.flatMap(({ seriesIds }) => [...seriesIds]));
    const missing = [...ids].filter((id) => !held.has(id));
    if (missing.length > 0) await read(missing);
    return frames.flatMap((frame) => named(frame, held));
  };
}

function named(
  { atMs, seriesIds, values }: SeriesFrame,
  names: ReadonlyMap<number, SeriesName | undefined>,
): ForwardedSample[] {
  const samples: ForwardedSample[] = [];
  for (const [index, id] of seriesIds.entries()) {
    const name = names.get(id);
    if (name !== undefined) samples.push({ ...name, atMs, value: values[index] as number });
  }
  return samples;
}

function pairOf({ id, name }: { readonly id: string; readonly name: string }) {
  return [id, name] as const;
}
