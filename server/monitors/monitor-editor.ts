import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { monitorWarnings } from '@/common/monitoring/monitor';
import { monitorText, withParents, withPaused } from '@/common/monitoring/monitor-file';
import type { MonitorEdit } from '@/common/monitoring/monitor-input';
import {
  MONITOR_PACK,
  MONITORS_MAX,
  monitorNameOf,
  monitorPath,
} from '@/common/monitoring/monitor-path';
import type { MonitorImport, MonitorWarnings } from '@/common/monitoring/monitor-view';
import type { ProbeSecrets } from '@/common/monitoring/probe-secrets';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import {
  GLOBAL_SCOPE,
  type PackFileChange,
  type SavedRevision,
} from '@/common/packs/pack-revision';
import type { Database } from '@/server/db/database';
import { manifestChange, type WriteForm } from '@/server/packs/form-writer';
import type { Actor } from '@/server/platform/actor';
import { type ImportDeps, importMonitors } from './import/import-monitors';
import { distinctFromRemoved } from './monitor-identity';
import type { NamedMonitor } from './monitor-secrets';
import { findRemovedMonitors } from './removed-monitor-store';

export interface MonitorEditorDeps extends ImportDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly writeForm: WriteForm;
  /** Evaluates the monitors now, and probes the named one again. */
  readonly wake: (name?: string) => Promise<void>;
}

export interface MonitorEditor {
  save(edit: MonitorEdit, by: Actor): Promise<SavedRevision & MonitorWarnings>;
  import(text: string, isDryRun: boolean, by: Actor): Promise<MonitorImport>;
  setPaused(names: readonly string[], isPaused: boolean, by: Actor): Promise<SavedRevision>;
  setParents(
    names: readonly string[],
    parents: readonly string[],
    by: Actor,
  ): Promise<SavedRevision>;
  setSecrets(name: string, secrets: ProbeSecrets, by: Actor): Promise<void>;
  remove(names: readonly string[], by: Actor): Promise<SavedRevision>;
}

/** Writes monitor files as revisions of the global packs. */
export function createMonitorEditor(deps: MonitorEditorDeps): MonitorEditor {
  const { database, clock, deployed, monitorSecrets, writeForm, wake } = deps;

  async function write(
    verb: string,
    names: readonly string[],
    edit: (files: PackTexts) => PackFileChange[],
    by: Actor,
  ): Promise<SavedRevision> {
    const reason =
      names.length === 1 ? `${verb} monitor ${names[0]}` : `${verb} ${names.length} monitors`;
    const removed = await findRemovedMonitors(database, names);
    const changes = (files: PackTexts): PackFileChange[] =>
      edit(files).map((change) => distinctFromRemoved(change, files, removed, clock.wallMs()));
    const saved = await writeForm({ scope: GLOBAL_SCOPE, isForAgents: false, reason, changes }, by);
    await wake();
    return saved;
  }

  return {
    async save({ secrets = {}, replace, ...monitor }, by) {
      await monitorSecrets.resolve(monitor, secrets);
      const exists = (await deployed.list()).some(({ name }) => name === monitor.name);
      // Before the file, because the first probe starts at once.
      if (replace || !exists) await monitorSecrets.save(monitor, secrets, by);
      const saved = await write(
        'Save',
        [monitor.name],
        (files) => filesFor([monitor], files, replace),
        by,
      );
      if (Object.keys(secrets).length > 0) await wake(monitor.name);
      const warnings = [
        ...monitorWarnings(monitor.definition),
        ...(await monitorSecrets.warnings(monitor)),
      ];
      return { ...saved, ...(warnings.length > 0 && { warnings }) };
    },

    import(text, isDryRun, by) {
      const add = (added: readonly NamedMonitor[]): Promise<SavedRevision> =>
        write(
          'Import',
          added.map(({ name }) => name),
          (files) => (added.length === 0 ? [] : filesFor(added, files, false)),
          by,
        );
      return importMonitors(deps, { text, isDryRun, by, add });
    },

    setPaused(names, isPaused, by) {
      return write(
        isPaused ? 'Pause' : 'Resume',
        names,
        (files) => editFiles(names, files, (text) => withPaused(text, isPaused)),
        by,
      );
    },

    setParents(names, parents, by) {
      return write(
        'Set the parents of',
        names,
        (files) => editFiles(names, files, (text) => withParents(text, parents)),
        by,
      );
    },

    async setSecrets(name, secrets, by) {
      const { definition, error } = await deployed.find(name);
      if (definition === null) throw new AppError('INVALID', error);
      await monitorSecrets.save({ name, definition }, secrets, by);
      await wake(name);
    },

    remove: (names, by) =>
      write('Remove', names, (files) => editFiles(names, files, () => null), by),
  };
}

function filesFor(
  monitors: readonly NamedMonitor[],
  files: PackTexts,
  replace: boolean,
): PackFileChange[] {
  const names = new Set([...files.keys()].flatMap((path) => monitorNameOf(path) ?? []));
  for (const { name } of monitors) {
    if (names.has(name) && !replace)
      throw new AppError('CONFLICT', `Monitor ${name} already exists. Choose another name.`);
    names.add(name);
  }
  if (names.size > MONITORS_MAX)
    throw new AppError(
      'INVALID',
      `The limit is ${MONITORS_MAX} monitors. Use the http, tcp and dns packs for more targets.`,
    );
  return [
    ...manifestChange(files, MONITOR_PACK, 'Monitors and heartbeats.'),
    ...monitors.map(({ name, definition }) => ({
      path: monitorPath(name),
      text: monitorText(definition),
    })),
  ];
}

function editFiles(
  names: readonly string[],
  files: PackTexts,
  edit: (text: string) => string | null,
): PackFileChange[] {
  return [...new Set(names)].map((name) => {
    const text = files.get(monitorPath(name));
    if (text === undefined) throw new AppError('NOT_FOUND', `Monitor ${name} not found.`);
    return { path: monitorPath(name), text: edit(text) };
  });
}
