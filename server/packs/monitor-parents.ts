import { AppError, messageOf } from '@/common/base/errors';
import { type GraphEntry, ParentGraph } from '@/common/fleet/parent-graph';
import { parseMonitorFile } from '@/common/monitoring/monitor-file';
import { monitorNameOf, monitorPath } from '@/common/monitoring/monitor-path';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import { listNodeParents } from '@/server/fleet/nodes/node-parent-store';
import { findRevision, findTexts } from './revision-store';

/** The graph with the monitors of the newest revision, which may still await approval. */
export async function readNewestGraph(sql: Sql): Promise<ParentGraph> {
  return new ParentGraph([...(await listNodeParents(sql)), ...(await readMonitors(sql))]);
}

/**
 * Checks the changed monitors of the newest revision, before its transaction commits.
 * @param base the previous revision. Its parents may be missing by now without blocking an edit.
 * @throws {AppError} INVALID for a cycle, or for a new parent that does not exist
 */
export async function checkMonitorParents(
  sql: Sql,
  paths: readonly string[],
  { base, isRestore }: { readonly base: number; readonly isRestore: boolean },
): Promise<void> {
  const names = new Set(paths.flatMap((path) => monitorNameOf(path) ?? []));
  if (names.size === 0) return;
  const changed = await readMonitors(sql, { names });
  const before = new Map(
    (await readMonitors(sql, { names, revision: base })).map(({ ref, parents }) => [ref, parents]),
  );
  if (changed.every(({ parents }) => parents.length === 0)) return;
  const graph = await readNewestGraph(sql);
  for (const { ref, name, parents } of changed) {
    const added = parents.filter((one) => !before.get(ref)?.includes(one));
    try {
      if (!isRestore) for (const parent of added) graph.find(parent);
      if (added.length > 0) graph.rejectCycles([ref]);
    } catch (error) {
      throw new AppError('INVALID', `${monitorPath(name)}: parents: ${messageOf(error)}`);
    }
  }
}

async function readMonitors(
  sql: Sql,
  { names, revision }: { readonly names?: ReadonlySet<string>; readonly revision?: number } = {},
): Promise<GraphEntry[]> {
  const files = ((await findRevision(sql, GLOBAL_SCOPE, revision))?.files ?? []).flatMap((file) => {
    const name = monitorNameOf(file.path);
    return name === undefined || names?.has(name) === false ? [] : [{ ...file, name }];
  });
  const texts = await findTexts(
    sql,
    files.map(({ sha256 }) => sha256),
  );
  return files.map(({ name, path, sha256 }) => ({
    ref: `monitor:${name}`,
    name,
    parents: parentsIn(path, texts.get(sha256) ?? ''),
  }));
}

function parentsIn(path: string, text: string): readonly string[] {
  // Parsing thousands of files would hold the revision lock for seconds.
  if (!text.includes('parents')) return [];
  try {
    return parseMonitorFile(path, text).parents;
  } catch {
    // An invalid monitor does not run, and reports its own error.
    return [];
  }
}
