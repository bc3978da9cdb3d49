import type { LoadFailureOf } from '@/agent/packs/load-failure';
import type { Pack } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Language } from '@/common/expression/parser';
import {
  type CheckLifecycle,
  type Instant,
  newCheckLifecycle,
} from '@/common/monitoring/check-lifecycle';
import { isOverrideOf } from '@/common/monitoring/check-override';
import { overrideErrors } from '@/common/monitoring/override-errors';
import { CheckEntry, type CheckEntryHistory } from './check-entry';
import { readOverrides } from './check-variants';
import { compileCheck } from './compiled-check';
import type { ItemRegistry } from './item-registry';
import { unloadedCheck } from './unloaded-check';

/** The parts of a pack that checks use. */
export type CheckPack = Pick<Pack, 'name' | 'parameters' | 'files'>;

export interface CheckLoading {
  readonly language: Language;
  readonly log: Log;
  readonly at: Instant;
  /** Previously loaded checks, which keep their status. */
  readonly before: ReadonlyMap<string, CheckEntry>;
  /** The states saved by an earlier run. */
  readonly retained: ReadonlyMap<string, CheckLifecycle>;
  readonly retainedItems: ReadonlyMap<string, ItemRegistry>;
  readonly failureOf: LoadFailureOf;
}

/** The enabled checks of these packs, by ID. Invalid ones are logged and skipped. */
export function loadChecks(
  packs: readonly CheckPack[],
  loading: CheckLoading,
): ReadonlyMap<string, CheckEntry> {
  const { log, at } = loading;
  const entries = new Map<string, CheckEntry>();
  for (const reason of packs.flatMap(overrideErrors))
    log.error('invalid check override', { reason });
  for (const pack of packs) {
    const parameters = parameterScope(pack);
    const overrides = readOverrides(pack);
    for (const file of pack.files.checks.filter(({ enabled }) => enabled)) {
      try {
        const check = compiled(pack, file, loading);
        const entry = new CheckEntry(check, parameters, historyOf(check.id, loading), at.nowMs);
        entry.overrides = overrides.filter((override) =>
          isOverrideOf(override, pack.name, file.name),
        );
        entries.set(check.id, entry);
      } catch (error) {
        if (!AppError.is(error)) throw error;
        log.error('failed to load check', { reason: error.message });
      }
    }
  }
  for (const entry of unloadedEntries(loading)) entries.set(entry.check.id, entry);
  return entries;
}

/** The checks that had a result, and whose definitions now fail to load. */
function unloadedEntries(loading: CheckLoading): CheckEntry[] {
  const { before, retained, failureOf, language, at } = loading;
  return [...before.keys(), ...retained.keys()].flatMap((id) => {
    const failure = failureOf(id);
    const history = failure && historyOf(id, loading);
    if (!failure || !history?.life.hasWorked || history.life.state === 'pending') return [];
    const check = unloadedCheck(id, failure, history.items?.hasListed === true, language);
    const parameters = parameterScope({ name: check.file.pack, parameters: [] });
    const entry = new CheckEntry(check, parameters, history, at.nowMs);
    entry.loadError = `its definition no longer loads: ${failure.message}`;
    return [entry];
  });
}

/** The pack store returns the same file only while its pack and all functions are unchanged. */
function compiled(
  pack: CheckPack,
  file: CheckEntry['check']['file'],
  { before, language }: CheckLoading,
): CheckEntry['check'] {
  const previous = before.get(`${pack.name}.${file.name}`)?.check;
  return previous?.file === file ? previous : compileCheck(file, language);
}

function historyOf(
  id: string,
  { at, before, retained, retainedItems }: CheckLoading,
): CheckEntryHistory {
  const former = before.get(id);
  return {
    life: former?.life ?? retained.get(id) ?? newCheckLifecycle(at),
    items: former?.items ?? retainedItems.get(id),
    former,
    isRetained: retained.has(id),
  };
}
