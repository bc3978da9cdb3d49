import { AppError, messageOf } from '@/common/base/errors';
import { parseQuery } from '@/common/metrics/promql/parse-query';
import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';
import type { CustomCheck, CustomCheckRow } from '@/common/monitoring/custom-check';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import { GLOBAL_SCOPE, type SavedRevision, scopeOfZone } from '@/common/packs/pack-revision';
import { lacks } from '@/common/protocol/capabilities';
import type { Database } from '@/server/db/database';
import { listZones } from '@/server/fleet/zones/zone-store';
import type { Actor } from '@/server/platform/actor';
import { revisionOf } from '../commit-revision';
import { manifestChange, type WriteForm } from '../form-writer';
import { findOutdatedNodes } from '../status/unsupported-setting-queries';
import {
  CUSTOM_PACK,
  CUSTOM_PACK_SUMMARY,
  customCheckPath,
  nodeCheckFiles,
  queryRuleText,
  watchPath,
  withoutCheckParameters,
} from './custom-check-files';

export interface CustomCheckServiceDeps {
  readonly database: Database;
  readonly writeForm: WriteForm;
  readonly previewRules: (text: string) => Promise<RuleGroupStatus[]>;
}

export interface CustomCheckService {
  list(): Promise<CustomCheckRow[]>;
  create(check: CustomCheck, by: Actor): Promise<SavedRevision>;
  remove(check: CustomCheckRow, by: Actor): Promise<SavedRevision>;
}

const CUSTOM_FILE = new RegExp(`^${CUSTOM_PACK}/(checks|rules)/([a-z][a-z0-9-]*)\\.yaml$`);

/** Checks and query alerts that the "New check" form writes to the pack `custom`. */
export function createCustomCheckService(deps: CustomCheckServiceDeps): CustomCheckService {
  const { database, writeForm } = deps;
  return {
    async list() {
      return (await revisionOf(database, GLOBAL_SCOPE)).files.flatMap(
        ({ path }): CustomCheckRow[] => {
          const [, folder, name] = CUSTOM_FILE.exec(path) ?? [];
          return name === undefined ? [] : [{ name, kind: folder === 'checks' ? 'node' : 'query' }];
        },
      );
    },

    async create(check, by) {
      if (check.kind === 'query') await validateQuery(deps, check);
      else if (check.nodeId !== undefined) await validateNode(database, check.nodeId);
      const path = customCheckPath(check);
      const outdated = await findOutdatedNodes(database, GLOBAL_SCOPE);
      const hasItems = !outdated.some(({ capabilities }) => lacks(capabilities, 'check-items'));
      const changes = (files: PackTexts) => {
        if (files.has(path) || (check.kind === 'node' && files.has(watchPath(check.name))))
          throw new AppError(
            'CONFLICT',
            `Check ${check.name} already exists. Choose another name.`,
          );
        return [
          ...manifestChange(files, CUSTOM_PACK, CUSTOM_PACK_SUMMARY),
          ...(check.kind === 'node'
            ? nodeCheckFiles(check, files, hasItems)
            : [{ path, text: queryRuleText(check) }]),
        ];
      };
      const reason = `Create check ${check.name}`;
      return writeForm(
        { scope: GLOBAL_SCOPE, reason, isForAgents: check.kind === 'node', changes },
        by,
      );
    },

    async remove(check, by) {
      const path = customCheckPath(check);
      // A zone's values need their definitions, or agents reject the zone's next revision.
      const keepsParameters = check.kind === 'query' || (await hasZoneParameters(database));
      const changes = (files: PackTexts) => {
        if (!files.has(path)) throw new AppError('NOT_FOUND', `Check ${check.name} not found.`);
        return [
          { path, text: null },
          ...(keepsParameters ? [] : withoutCheckParameters(check.name, files)),
        ];
      };
      return writeForm(
        { scope: GLOBAL_SCOPE, reason: `Remove check ${check.name}`, isForAgents: false, changes },
        by,
      );
    },
  };
}

async function validateNode(database: Database, id: string): Promise<void> {
  if ((await database.prisma.node.count({ where: { id, deviceState: null } })) === 0)
    throw new AppError('NOT_FOUND', `Node ${id} not found.`);
  const outdated = await findOutdatedNodes(database, GLOBAL_SCOPE);
  const ignoring = outdated.find(({ capabilities }) => lacks(capabilities, 'check-overrides'));
  if (ignoring === undefined) return;
  throw new AppError(
    'CONFLICT',
    `The agent on ${ignoring.name} cannot limit a check to one node. Upgrade it, or use a group.`,
  );
}

async function validateQuery(
  { previewRules }: CustomCheckServiceDeps,
  check: Extract<CustomCheck, { kind: 'query' }>,
): Promise<void> {
  try {
    parseQuery(check.query);
  } catch (error) {
    throw new AppError('INVALID', `Invalid query: ${messageOf(error)}`);
  }
  const groups = await previewRules(queryRuleText(check));
  const failed = groups.flatMap(({ rules }) => rules).find(({ health }) => health === 'err');
  if (failed !== undefined) throw new AppError('INVALID', `The query failed: ${failed.lastError}`);
}

async function hasZoneParameters(database: Database): Promise<boolean> {
  for (const { name } of await listZones(database)) {
    const { files } = await revisionOf(database, scopeOfZone(name));
    if (files.some(({ path }) => path === `${CUSTOM_PACK}/parameters.yaml`)) return true;
  }
  return false;
}
