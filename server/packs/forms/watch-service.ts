import { stringify } from 'yaml';
import { AppError } from '@/common/base/errors';
import type { Watch, WatchRow } from '@/common/monitoring/watch';
import { watchWarnings } from '@/common/monitoring/watch-warnings';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import { GLOBAL_SCOPE, type SavedRevision } from '@/common/packs/pack-revision';
import type { Actor } from '@/server/platform/actor';
import { manifestChange, type WriteForm } from '../form-writer';
import type { RevisionService } from '../revision-service';
import {
  CUSTOM_PACK,
  CUSTOM_PACK_SUMMARY,
  customCheckPath,
  watchIn,
  watchPath,
  withoutCheckParameters,
} from './custom-check-files';

export interface WatchServiceDeps {
  readonly revisions: Pick<RevisionService, 'files'>;
  readonly writeForm: WriteForm;
}

export interface WatchService {
  list(): Promise<WatchRow[]>;
  save(
    edit: { name: string; definition: Watch; isNew: boolean },
    by: Actor,
  ): Promise<SavedRevision>;
  remove(name: string, by: Actor): Promise<SavedRevision>;
}

const WATCH_FILE = new RegExp(`^${CUSTOM_PACK}/watches/([a-z][a-z0-9-]*)\\.yaml$`);

/** The log alerts and "must be running" checks in the pack `custom`. */
export function createWatchService({ revisions, writeForm }: WatchServiceDeps): WatchService {
  // The schema is the agents' own, so no agent needs to validate the file.
  const edit = { scope: GLOBAL_SCOPE, isForAgents: false };
  return {
    async list() {
      return (await revisions.files(GLOBAL_SCOPE)).files.flatMap(({ path, text }) => {
        const name = WATCH_FILE.exec(path)?.[1];
        return name === undefined ? [] : [rowOf(name, watchIn(text))];
      });
    },

    async save({ name, definition, isNew }, by) {
      const path = watchPath(name);
      const changes = (files: PackTexts) => {
        if ((isNew && files.has(path)) || files.has(customCheckPath({ kind: 'node', name })))
          throw new AppError('CONFLICT', `Check ${name} already exists. Choose another name.`);
        const text = stringify(
          definition,
          (_key, value) => (value?.length === 0 ? undefined : value),
          { lineWidth: 0 },
        );
        return [...manifestChange(files, CUSTOM_PACK, CUSTOM_PACK_SUMMARY), { path, text }];
      };
      const saved = await writeForm({ ...edit, reason: `Save check ${name}`, changes }, by);
      return { ...saved, ...warningsOf(definition) };
    },

    remove(name, by) {
      const path = watchPath(name);
      const changes = (files: PackTexts) => {
        if (!files.has(path)) throw new AppError('NOT_FOUND', `Check ${name} not found.`);
        return [{ path, text: null }, ...withoutCheckParameters(name, files)];
      };
      return writeForm({ ...edit, reason: `Remove check ${name}`, changes }, by);
    },
  };
}

function rowOf(name: string, definition: Watch | null): WatchRow {
  return { name, definition, ...warningsOf(definition) };
}

function warningsOf(definition: Watch | null): Pick<WatchRow, 'warnings'> {
  const warnings = watchWarnings(definition?.log).map(({ key, message }) => `${key}: ${message}.`);
  return warnings.length === 0 ? {} : { warnings };
}
