import type { SeriesDescription } from '@/common/base/metric';
import type { Database } from '@/server/db/database';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { frameOf, ingest, SECOND_MS } from '../storage/store-fixture';

export function gauge(path: string, more: Partial<SeriesDescription> = {}): SeriesDescription {
  return { metric: path, labels: {}, path, unit: 'count', kind: 'gauge', help: '', ...more };
}

export async function addNamedNode(
  database: Database,
  { id, name, enrolledAt = 0 }: { id: string; name: string; enrolledAt?: number },
): Promise<void> {
  await database.query(
    `INSERT INTO "Node" (id, "publicKey", hostname, name, "enrolledAt") VALUES ($1, $2, $3, $3, $4)`,
    [id, new TextEncoder().encode(id), name, new Date(enrolledAt)],
  );
}

/** Samples every ten seconds from `fromMs`, a little late each time; null leaves one out. */
export async function collect(
  { store, database }: { readonly store: SampleStore; readonly database: Database },
  seriesId: number,
  fromMs: number,
  values: readonly (number | null)[],
): Promise<void> {
  const frames = values.flatMap((value, index) =>
    value === null
      ? []
      : [frameOf(fromMs + index * 10 * SECOND_MS + 3 + (index % 5), { [seriesId]: value })],
  );
  await ingest(store, database, ...frames);
}
