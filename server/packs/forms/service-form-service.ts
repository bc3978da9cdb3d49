import { stringify } from 'yaml';
import { AppError } from '@/common/base/errors';
import { createPath, pathText } from '@/common/expression/path';
import type { EnteredService } from '@/common/monitoring/entered-service';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import {
  GLOBAL_SCOPE,
  type PackFileChange,
  type SavedRevision,
} from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { manifestChange, type WriteForm } from '../form-writer';
import { findOldAgentWarnings } from '../status/old-agent-queries';
import { CUSTOM_PACK, CUSTOM_PACK_SUMMARY } from './custom-check-files';

export interface ServiceFormDeps {
  readonly database: Sql;
  readonly writeForm: WriteForm;
}

export interface ServiceFormService {
  create(service: EnteredService, by: Actor): Promise<SavedRevision>;
  remove(name: string, by: Actor): Promise<SavedRevision>;
}

/** The role files that the form for a new service writes to the pack `custom`. */
export function createServiceFormService({
  database,
  writeForm,
}: ServiceFormDeps): ServiceFormService {
  const scope = GLOBAL_SCOPE;
  return {
    async create(service, by) {
      const { name } = service;
      const file = { path: rolePath(name), text: roleText(service) };
      // An older agent would reject this revision and every later one.
      const warnings = await findOldAgentWarnings(database, { scope, base: 0, changes: [file] });
      const warning = warnings.find((text) => text.startsWith(`${file.path}: `));
      if (warning !== undefined) throw new AppError('CONFLICT', warning);
      const hasAlert = service.alerts && service.check === '';
      const checks = hasAlert ? [{ path: checkPath(name), text: checkText(service) }] : [];
      const changes = (files: PackTexts): PackFileChange[] => {
        if (files.has(file.path) || files.has(checkPath(name)))
          throw new AppError('CONFLICT', `Service ${name} already exists. Choose another name.`);
        return [...manifestChange(files, CUSTOM_PACK, CUSTOM_PACK_SUMMARY), file, ...checks];
      };
      return writeForm({ scope, isForAgents: true, reason: `Add service ${name}`, changes }, by);
    },

    remove(name, by) {
      const path = rolePath(name);
      const changes = (files: PackTexts): PackFileChange[] => {
        if (files.has(path))
          return [path, checkPath(name)].map((each) => ({ path: each, text: null }));
        throw new AppError('NOT_FOUND', `Service ${name} not found in the pack ${CUSTOM_PACK}.`);
      };
      return writeForm(
        { scope, isForAgents: false, reason: `Remove service ${name}`, changes },
        by,
      );
    },
  };
}

function rolePath(name: string): string {
  return `${CUSTOM_PACK}/roles/${name}.yaml`;
}

function roleText({ name, summary, group, port, probe, check }: EnteredService): string {
  const [pack = '', ...rest] = check.split('.');
  const state = pathText(createPath('checks', [pack, rest.join('.'), 'state']));
  const role = {
    summary: summary.trim() || name,
    name,
    ...(group.trim() !== '' && { group: group.trim() }),
    port,
    ...(probe && { probe }),
    ...(check !== '' && { healthy_if: `{{${state}}} in ['ok', 'warning']` }),
  };
  return stringify(role, { lineWidth: 0 });
}

function checkPath(name: string): string {
  return `${CUSTOM_PACK}/checks/${name}-listens.yaml`;
}

function checkText({ name, group, port }: EnteredService): string {
  const check = {
    summary: `${name} listens on port ${port}`,
    ...(group.trim() !== '' && { if_group: group.trim() }),
    critical_if: `service_health('${name}') == 'failing'`,
    ok_output: `${name} listens on TCP port ${port}`,
    critical_output: `${name} is not listening on TCP port ${port}`,
    attempts: 3,
  };
  return stringify(check, { lineWidth: 0 });
}
