import type { Database, Sql } from '@/server/db/database';
import type { SampleStore } from '../../storage/sample-store';
import { NOT_STORED } from '../../storage/series-index';
import { addGraphiteSources } from '../../storage/source-store';
import { isStorable } from '../../storage/write-series';
import type { LineBatch, UnresolvedLine } from './line-batch';
import { type NamedSeries, readLineName } from './line-name';

export interface ResolveLinesDeps {
  readonly database: Database;
  readonly store: Pick<SampleStore, 'resolveAll' | 'signs'>;
}

/** The maximum distinct first name components, each listed like a node. */
const SOURCES_MAX = 10_000;
const SERIES_PER_SOURCE_MAX = 100_000;

/** The source ID for a first name component. */
export function sourceIdOf(word: string): string {
  return `lines/${word}`;
}

/**
 * Resolves a batch's unknown series.
 * @returns the counts of rejected lines by reason
 */
export async function resolveLines(batch: LineBatch, deps: ResolveLinesDeps) {
  const { unresolved } = batch;
  const refused = { 'bad-name': 0, 'too-many-series': 0 };
  if (unresolved.length === 0) return refused;
  const { sources, misnamed } = bySource(unresolved);
  const kept = await keepSources(deps.database, [...sources.keys()]);
  const wanted = new Map([...sources].filter(([word]) => kept.has(sourceIdOf(word))));
  const ids = await resolveNames(wanted, deps);
  for (const { name, atMs, value } of unresolved.splice(0)) {
    const id = ids.get(name);
    if (id !== undefined) batch.add(id, atMs, value);
    else refused[misnamed.has(name) ? 'bad-name' : 'too-many-series'] += 1;
  }
  return refused;
}

function readName(name: string): NamedSeries | undefined {
  return readLineName(Buffer.from(name, 'latin1').toString('utf8'));
}

type Names = Map<string, NamedSeries['series']>;

function bySource(unresolved: readonly UnresolvedLine[]) {
  const sources = new Map<string, Names>();
  const misnamed = new Set<string>();
  for (const name of new Set(unresolved.map((line) => line.name))) {
    const read = readName(name);
    // A series that makes the store throw would be retried forever and block all lines.
    if (read === undefined || !isStorable(read.series)) {
      misnamed.add(name);
      continue;
    }
    const names = sources.get(read.source) ?? new Map();
    sources.set(read.source, names.set(name, read.series));
  }
  return { sources, misnamed };
}

/** @returns the IDs of the sources that now exist */
async function keepSources(sql: Sql, words: readonly string[]): Promise<ReadonlySet<string>> {
  const rows = await addGraphiteSources(sql, words, SOURCES_MAX);
  return new Set(rows.map(({ id }) => id));
}

/**
 * One statement for all sources, which is three times faster.
 * @returns the stored IDs by name, because another server can invalidate the index meanwhile
 */
async function resolveNames(
  sources: ReadonlyMap<string, Names>,
  { database, store }: ResolveLinesDeps,
): Promise<ReadonlyMap<string, number>> {
  const found = new Map<string, number>();
  const wanted = Array.from(sources, ([word, names]) => ({
    nodeId: sourceIdOf(word),
    descriptions: [...names.values()],
  }));
  const ids = await store.resolveAll(database, wanted, SERIES_PER_SOURCE_MAX);
  for (const [place, [word, names]] of [...sources].entries()) {
    const signs = store.signs(sourceIdOf(word));
    for (const [index, name] of [...names.keys()].entries()) {
      const id = ids[place]?.[index] ?? NOT_STORED;
      if (id === NOT_STORED) continue;
      found.set(name, id);
      // Copy the name, because a slice would retain the whole chunk.
      signs.set(Buffer.from(name, 'latin1').toString('latin1'), id);
    }
  }
  return found;
}
