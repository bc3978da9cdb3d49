import { compileCheck, validateCheck } from '@/agent/monitoring/checks/compiled-check';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { checkDescriptorOf } from '@/agent/reporting/check-descriptor';
import { packDescriptorOf } from '@/agent/reporting/pack-descriptor';
import type { Clock } from '@/common/base/clock';
import type { Labels } from '@/common/base/metric';
import { createLanguage } from '@/common/expression/function-table';
import type { Database } from '@/server/db/database';
import { createSampleStore } from '@/server/metrics/storage/sample-store';
import { quietLog } from '../../support/test-database';

const language = createLanguage();
const tree = loadPackTree({
  places: [{ level: 'core', path: 'packs' }],
  memory: new LastGoodCache(),
  validators: { checks: validateCheck(language) },
});

/**
 * Stores a built-in check and its pack as if the agent had reported them.
 * @param check `linux.memory`
 */
export async function tellCheck(database: Database, nodeId: string, check: string): Promise<void> {
  const pack = tree.packs.find(({ name }) => check.startsWith(`${name}.`));
  const file = pack?.files.checks.find(({ name }) => check === `${pack.name}.${name}`);
  if (pack === undefined || file === undefined) throw new Error(`no pack ships ${check}`);
  const card = checkDescriptorOf(compileCheck(file, language));
  const documents = [
    { kind: 'check', key: check, json: card },
    { kind: 'pack', key: pack.name, json: packDescriptorOf(pack) },
  ];
  for (const { kind, key, json } of documents) {
    await database.query(
      `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence)
       VALUES ($1, $2, $3, $4::jsonb, now(), 'run', 1) ON CONFLICT DO NOTHING`,
      [nodeId, kind, key, JSON.stringify(json)],
    );
  }
}

export interface MeasuredSeries {
  /** `memory.phys_used` */
  readonly path: string;
  readonly labels?: Labels;
  readonly valueAt: (atMs: number) => number;
}

export interface Measured {
  readonly nodeId: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly everyMs: number;
  readonly series: readonly MeasuredSeries[];
}

/** Stores samples for a node and seals their hours. */
export async function measure(
  { database, clock }: { readonly database: Database; readonly clock: Clock },
  { nodeId, fromMs, untilMs, everyMs, series }: Measured,
): Promise<void> {
  const store = createSampleStore({ database, clock, log: quietLog });
  await store.open();
  const ids = await store.resolve(
    database,
    nodeId,
    series.map(({ path, labels = {} }) => {
      return { metric: path, path, labels, unit: 'percent', kind: 'gauge', help: '' } as const;
    }),
  );
  const frames = [];
  for (let atMs = fromMs; atMs < untilMs; atMs += everyMs) {
    const values = Float64Array.from(series, ({ valueAt }) => valueAt(atMs));
    frames.push({ atMs, seriesIds: Uint32Array.from(ids), values });
  }
  const append = store.prepare(frames);
  await store.journal(database, append);
  store.apply(append);
  await store.seal();
  await store.checkpoint();
  await store.close();
}
