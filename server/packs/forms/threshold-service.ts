import { AppError } from '@/common/base/errors';
import { parameterMismatch } from '@/common/base/parameter';
import {
  byPriority,
  type CheckOverride,
  isOverrideOf,
  matchingOverrides,
  overrideLabel,
} from '@/common/monitoring/check-override';
import type { CheckDetail } from '@/common/monitoring/check-view';
import type { ThresholdEdit, ThresholdLevel, Thresholds } from '@/common/monitoring/threshold';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import type { ParameterField } from '@/common/packs/edits/parameter-fields';
import {
  GLOBAL_SCOPE,
  levelOfScope,
  type SavedRevision,
  scopeOfZone,
} from '@/common/packs/pack-revision';
import type { Database } from '@/server/db/database';
import type { NodeNames } from '@/server/fleet/nodes/node-names';
import { findNodeNames } from '@/server/fleet/nodes/node-ref-queries';
import { listZones } from '@/server/fleet/zones/zone-store';
import { findDefinitions, parametersOf } from '@/server/monitoring/checks/check-definitions';
import { isCheckOfDevices } from '@/server/monitoring/document-count-queries';
import type { Actor } from '@/server/platform/actor';
import type { WriteForm } from '../form-writer';
import type { PackEditor } from '../pack-editor';
import type { RevisionService } from '../revision-service';
import { shippedPacks } from '../shipped-packs';
import { findGroupConflictWarnings } from '../status/group-conflict-warnings';
import { findUnmatchedOverrides } from '../status/unmatched-settings';
import {
  findOutdatedNodes,
  findOutdatedPollers,
  ignoresOverride,
  type OutdatedNode,
} from '../status/unsupported-setting-queries';
import {
  overridesIn,
  valuesIn,
  withOverride,
  withoutNode,
  withThresholds,
} from './threshold-files';

export interface ThresholdServiceDeps {
  readonly database: Database;
  readonly revisions: RevisionService;
  readonly editor: PackEditor;
  readonly writeForm: WriteForm;
}

export interface ThresholdService {
  /** Marks the levels that apply to the node and mount. */
  get(check: string, nodeId: string | undefined, mount?: string): Promise<Thresholds>;
  set(edit: ThresholdEdit, by: Actor): Promise<SavedRevision>;
  /** Removes a node's own thresholds from every scope. */
  removeNode(node: { readonly id: string; readonly name: string }, by: Actor): Promise<void>;
}

interface CheckInfo {
  readonly name: string;
  readonly pack: string;
  /** The path of the pack's parameters file. */
  readonly path: string;
  readonly hasMounts: boolean;
  readonly hasItems: boolean;
  readonly isOfDevices: boolean;
  /** The names of the parameters that it reads. */
  readonly used: ReadonlySet<string>;
  readonly parameters: CheckDetail['parameters'];
}

interface ZonedOverride extends CheckOverride {
  readonly zone: string;
}

const NO_SELECTORS = { group: '', node: '', mount: '' };

/** A check's thresholds at each level. */
export function createThresholdService(deps: ThresholdServiceDeps): ThresholdService {
  return {
    get: (check, nodeId, mount = '') => readThresholds(deps, check, nodeId, mount),
    set: (edit, by) => setThresholds(deps, edit, by),
    async removeNode({ id, name }, by) {
      const zones = await listZones(deps.database);
      for (const scope of [GLOBAL_SCOPE, ...zones.map((zone) => scopeOfZone(zone.name))]) {
        const changes = (files: PackTexts) =>
          [...files]
            .filter(([path, text]) => path.endsWith('/parameters.yaml') && text.includes(id))
            .map(([path, text]) => ({
              path,
              text: withoutNode(text, levelOfScope(scope), id) || null,
            }));
        const reason = `Remove the thresholds of ${name}`;
        await deps.writeForm({ scope, reason, isForAgents: false, changes }, by);
      }
    },
  };
}

async function findCheck(database: Database, check: string, nodeId?: string): Promise<CheckInfo> {
  const { definitions, parameters } = await findDefinitions(database, check, nodeId);
  const descriptor = definitions[0]?.card;
  if (descriptor === undefined)
    throw new AppError('NOT_FOUND', `No node has reported check ${check}.`);
  const hasMounts = descriptor.expressions.some(({ text }) =>
    /collector\.diskusage(?:\.\*|\}\})/.test(text),
  );
  const isOfDevices = await isCheckOfDevices(database, check);
  // A device reports no packs.
  const used = isOfDevices
    ? definitions.flatMap(({ card }) => parametersOf(card))
    : parameters.map(({ parameter }) => parameter.name);
  return {
    name: descriptor.name,
    pack: descriptor.pack,
    path: `${descriptor.pack}/parameters.yaml`,
    hasMounts,
    isOfDevices,
    used: new Set(used),
    hasItems:
      hasMounts || isOfDevices || descriptor.expressions.some(({ key }) => key === 'for_each'),
    parameters,
  };
}

async function numericFields(
  editor: PackEditor,
  scope: string,
  { pack, used }: CheckInfo,
): Promise<ParameterField[]> {
  const fields = await editor.parameters(scope, pack);
  return fields.filter(
    ({ name, type, isSecret }) =>
      used.has(name) && !isSecret && (type === 'int' || type === 'float'),
  );
}

async function readThresholds(
  { database, revisions, editor }: ThresholdServiceDeps,
  check: string,
  nodeId: string | undefined,
  targetMount: string,
): Promise<Thresholds> {
  const info = await findCheck(database, check, nodeId);
  const fields = await numericFields(editor, GLOBAL_SCOPE, info);
  const names = fields.map(({ name }) => name);
  const zones = (await listZones(database)).map(({ name }) => name);
  const overrides: ZonedOverride[] = [];
  for (const zone of ['', ...zones]) {
    const scope = zone === '' ? GLOBAL_SCOPE : scopeOfZone(zone);
    const text =
      (await revisions.files(scope)).files.find(({ path }) => path === info.path)?.text ?? '';
    overrides.push(...overridesOfLevel(text, scope, info, names).map((one) => ({ ...one, zone })));
  }
  const nodes = await database.prisma.node.findMany({
    where: { id: { in: [nodeId ?? '', ...overrides.map(({ node }) => node)] } },
    select: { id: true, name: true, zone: true, memberOf: true },
  });
  const node = nodes.find(({ id }) => id === nodeId);
  const target = { id: node?.id ?? '', name: node?.name, groups: new Set(node?.memberOf) };
  const outdated = (await findOutdatedNodes(database, GLOBAL_SCOPE)).filter(
    ({ id }) => id === (nodeId ?? id),
  );
  const pollers = info.isOfDevices ? await findOutdatedPollers(database, nodeId) : undefined;
  const ignoring = (override: ZonedOverride) =>
    pollers ?? namesIgnoring(outdated, info.pack, override);
  const levelOf = (override: ZonedOverride): ThresholdLevel => {
    const { zone, group, mount, values, enabled } = override;
    const nodeName = nodes.find(({ id }) => id === override.node)?.name ?? override.node;
    const label =
      [zone && `zone ${zone}`, overrideLabel({ group, mount, node: nodeName })]
        .filter(Boolean)
        .join(', ') || 'all nodes';
    const isInZone = zone === '' || (node !== undefined && zone === (node.zone || 'default'));
    // Values without selectors are ordinary parameters, which every agent supports.
    const hasPlainValues = overrideLabel(override) === '' && Object.keys(values).length > 0;
    const ignoredBy = hasPlainValues && enabled === null ? [] : ignoring(override);
    const isIgnored = node !== undefined && ignoredBy.length > 0 && !hasPlainValues;
    return {
      label: label.charAt(0).toUpperCase() + label.slice(1),
      scope: { zone, group, nodeId: override.node, mount },
      values,
      enabled,
      ignoredBy,
      applies:
        !isIgnored && isInZone && matchingOverrides([override], target, targetMount).length > 0,
    };
  };
  const fixed = (label: string, values: Record<string, number>): ThresholdLevel[] =>
    Object.keys(values).length === 0
      ? []
      : [{ label, scope: null, values, enabled: null, applies: true, ignoredBy: [] }];
  const local = info.parameters
    .filter(
      ({ parameter }) =>
        node !== undefined && parameter.level === 'local' && names.includes(parameter.name),
    )
    .map(({ parameter }) => [parameter.name, Number(parameter.value)] as const);
  const conflicts = (await findGroupConflictWarnings(database, GLOBAL_SCOPE)).filter(
    (one) =>
      one.pack === info.pack &&
      (one.check === '' ? names.includes(one.setting) : one.check === info.name),
  );
  return {
    fields: fields.map(({ name, help, unit = '' }) => ({ name, help, unit })),
    hasMounts: info.hasMounts,
    hasItems: info.hasItems,
    isOfDevices: info.isOfDevices,
    zones,
    unmatched: await findUnmatchedOverrides(database, overrides),
    conflicts: conflicts.map(({ text }) => text),
    levels: [
      ...fixed('Default', valuesIn(shippedPacks().get(info.path) ?? '', names)),
      ...overrides.sort(byPriority).map(levelOf),
      ...fixed('File on the host', Object.fromEntries(local)),
    ],
  };
}

function namesIgnoring(
  nodes: readonly OutdatedNode[],
  pack: string,
  override: ZonedOverride,
): string[] {
  return nodes
    .filter(
      (node) => ['', node.zone].includes(override.zone) && ignoresOverride(node, pack, override),
    )
    .map(({ name }) => name);
}

/** The level's plain values count as an override without selectors. */
function overridesOfLevel(
  text: string,
  scope: string,
  { name: check, pack }: CheckInfo,
  names: readonly string[],
): CheckOverride[] {
  const own = overridesIn(text, levelOfScope(scope)).filter((one) =>
    isOverrideOf(one, pack, check),
  );
  const plain = own.find((one) => overrideLabel(one) === '');
  const whole = {
    check,
    ...NO_SELECTORS,
    enabled: plain?.enabled ?? null,
    values: { ...valuesIn(text, names), ...plain?.values },
  };
  const isSet = whole.enabled !== null || Object.keys(whole.values).length > 0;
  return [...(isSet ? [whole] : []), ...own.filter((one) => one !== plain)];
}

async function setThresholds(
  { database, editor, writeForm }: ThresholdServiceDeps,
  edit: ThresholdEdit,
  by: Actor,
): Promise<SavedRevision> {
  const { zone, group, nodeId: typed, mount } = edit.scope;
  const scope = zone === '' ? GLOBAL_SCOPE : scopeOfZone(zone);
  const info = await findCheck(database, edit.check);
  const fields = await numericFields(editor, scope, info);
  validateValues(edit, fields);
  const names = await findNodeNames(database);
  const [named] = typed === '' ? [] : names.matching(typed);
  validateScope(edit, info, named !== undefined);
  const label = overrideLabel({ group, node: named?.name || typed, mount });
  const changes = (files: PackTexts) => {
    const before = files.get(info.path) ?? '';
    const isPlain = label === '';
    const withValues = isPlain
      ? withThresholds(
          before,
          fields.map(({ name }) => name),
          edit.values,
        )
      : before;
    const written = overridesIn(before, levelOfScope(scope))
      .filter((one) => isOverrideOf(one, info.pack, info.name))
      .filter((one) => one.group === group && one.mount === mount)
      .map((one) => one.node);
    const node = nodeSelector(typed, written, names);
    const override = {
      check: info.name,
      group,
      node,
      mount,
      enabled: edit.enabled,
      values: isPlain ? {} : edit.values,
    };
    return [
      {
        path: info.path,
        text: withOverride(withValues, levelOfScope(scope), override, info.pack) || null,
      },
    ];
  };
  const reason = `Edit ${edit.check} for ${label || 'all nodes'}`.slice(0, 500);
  return writeForm({ scope, reason, isForAgents: true, changes }, by);
}

/**
 * How an override names its node: as the entry that it replaces does. A new entry keeps a plain
 * name, which also matches a reinstalled host. Agents do not match host names.
 * @param written the nodes of the entries with the same check, group and item
 * @throws {AppError} INVALID for an ambiguous name
 */
function nodeSelector(typed: string, written: readonly string[], names: NodeNames): string {
  if (typed === '' || written.includes(typed)) return typed;
  const id = names.idOf(typed) ?? typed;
  const isName = names.matching(id)[0]?.name.toLowerCase() === typed.toLowerCase();
  return isName && /^[\w.-]+$/.test(typed) && !written.includes(id) ? typed : id;
}

function validateValues({ check, values }: ThresholdEdit, fields: readonly ParameterField[]): void {
  for (const [name, value] of Object.entries(values)) {
    const field = fields.find((one) => one.name === name);
    if (field === undefined)
      throw new AppError('INVALID', `${name} is not a threshold of ${check}.`);
    const expected = parameterMismatch(field, value);
    if (expected !== undefined)
      throw new AppError('INVALID', `${name}: expected ${expected}, found ${value}.`);
  }
}

function validateScope(
  { check, scope, values, enabled }: ThresholdEdit,
  { hasMounts, hasItems }: CheckInfo,
  isNodeKnown: boolean,
): void {
  const { nodeId, mount } = scope;
  if (enabled === null && Object.keys(values).length === 0) return;
  if (mount !== '' && !hasItems)
    throw new AppError('INVALID', `${check} does not check mounts or other items.`);
  if (hasMounts && !/^(?:$|\/|[a-z]:)/i.test(mount))
    throw new AppError('INVALID', `Invalid mount ${mount}: expected a mount point such as /var.`);
  if (nodeId !== '' && !isNodeKnown) throw new AppError('NOT_FOUND', `Node ${nodeId} not found.`);
}
