import { parseYamlValue } from '@/common/base/parse-yaml';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { containerOf } from '@/common/fleet/log-source';
import {
  type CheckOverride,
  matchingOverrides,
  overrideLine,
} from '@/common/monitoring/check-override';
import { parseMonitorFile } from '@/common/monitoring/monitor-file';
import { monitorNameOf } from '@/common/monitoring/monitor-path';
import { watchAppliesTo } from '@/common/monitoring/watch';
import { levelOfScope, type PackFileText } from '@/common/packs/pack-revision';
import { isOverridesPath, overridesOf } from '@/common/packs/parameters/parameter-overrides';
import { matchingScopes } from '@/common/packs/parameters/parameter-scope';
import { type Capability, lacks } from '@/common/protocol/capabilities';
import type { Sql, SqlValue } from '@/server/db/database';
import { groupSetSql, ZONE_OF_NODE } from '@/server/db/node-sql';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';
import { allChecksSql } from '@/server/monitoring/checks/inactive-check-sql';
import { watchIn } from '../forms/custom-check-files';
import { overridesIn } from '../forms/threshold-files';
import { findRevision, findTexts } from '../revision-store';

export interface OutdatedNode {
  readonly id: string;
  readonly name: string;
  readonly zone: string;
  readonly memberOf: readonly string[];
  readonly capabilities: readonly string[];
  /** Checks that do not apply to it. */
  readonly inactiveChecks: readonly string[];
  /** Its active revision of the scope; 0 for none. */
  readonly revision: number;
}

interface Setting {
  /** Such as `monitor shop`. */
  readonly text: string;
  isUnsupportedOn(node: OutdatedNode): boolean;
}

const NEEDED_BY_PACKS: readonly Capability[] = [
  'check-overrides',
  'check-items',
  'monitors',
  'node-parameters',
  'watches',
];
const WATCH_FILE = /^([^/]+)\/watches\/(.+)\.ya?ml$/;

/** Nodes whose agent lacks a capability that packs can need. */
export async function findOutdatedNodes(sql: Sql, scope: string): Promise<readonly OutdatedNode[]> {
  const { rows } = await sql.query<OutdatedNode>(
    `SELECT id, name, ${ZONE_OF_NODE} AS zone, "memberOf", capabilities, COALESCE(revision, 0) AS revision,
       ARRAY(SELECT "check" FROM ${allChecksSql()} c WHERE "nodeId" = "Node".id AND NOT applies) AS "inactiveChecks"
     FROM "Node" LEFT JOIN "NodePacks" packs ON packs."nodeId" = id AND scope = $1
     WHERE admission = 'active' AND ${HAS_AGENT} AND NOT capabilities ?& $2::text[] ORDER BY name`,
    [scope, NEEDED_BY_PACKS],
  );
  return rows;
}

/** The names of the nodes that poll a device, or any device, and ignore its overrides. */
export async function findOutdatedPollers(sql: Sql, deviceId?: string): Promise<string[]> {
  const { rows } = await sql.query<{ name: string }>(
    `SELECT DISTINCT name FROM "Node" JOIN "Device" ON "polledBy" = name
     WHERE ${HAS_AGENT} AND NOT capabilities ? 'device-overrides' AND $1 IN ('', "nodeId") ORDER BY name`,
    [deviceId ?? ''],
  );
  return rows.map(({ name }) => name);
}

/** By node ID, the settings of its active revision that concern it but that its agent ignores. */
export async function findUnsupportedSettings(
  sql: Sql,
  scope: string,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const nodes = await findOutdatedNodes(sql, scope);
  const byRevision = new Map<number, readonly Setting[]>();
  const unsupported = new Map<string, readonly string[]>();
  for (const node of nodes) {
    const settings =
      byRevision.get(node.revision) ?? (await findSettings(sql, scope, node.revision));
    byRevision.set(node.revision, settings);
    const texts = settings.filter((each) => each.isUnsupportedOn(node)).map(({ text }) => text);
    if (texts.length > 0) unsupported.set(node.id, texts);
  }
  return unsupported;
}

export function ignoresOverride(
  node: OutdatedNode,
  pack: string,
  override: CheckOverride,
): boolean {
  const target = { id: node.id, name: node.name, groups: new Set(node.memberOf) };
  // Release 2 matches only node IDs and exact mount points.
  const isNewer = /^[^/]|.\/$/.test(override.mount) || !['', node.id].includes(override.node);
  return (
    lacks(node.capabilities, isNewer ? 'check-items' : 'check-overrides') &&
    !node.inactiveChecks.includes(`${pack}.${override.check}`) &&
    matchingOverrides([override], target, override.mount).length > 0
  );
}

export function isParameters(path: string): boolean {
  return /^[^/]+\/(?:parameters\/)?parameters\.ya?ml$/.test(path);
}

async function findSettings(sql: Sql, scope: string, revision: number): Promise<Setting[]> {
  const all = (await findRevision(sql, scope, revision))?.files ?? [];
  const files = all.filter(
    ({ path }) =>
      isParameters(path) ||
      isOverridesPath(path) ||
      WATCH_FILE.test(path) ||
      monitorNameOf(path) !== undefined,
  );
  const texts = await findTexts(
    sql,
    files.map(({ sha256 }) => sha256),
  );
  const settings: Setting[] = [];
  const shortages = new Map<string, ReadonlySet<string>>();
  for (const { path, sha256 } of files) {
    const file = { path, text: texts.get(sha256) ?? '' };
    if (isParameters(path)) settings.push(...overrideSettings(file, scope));
    else if (isOverridesPath(path)) settings.push(parameterSetting(file));
    else if (WATCH_FILE.test(path)) settings.push(...watchSettings(file));
    else settings.push(...(await monitorSettings(sql, file, shortages)));
  }
  return settings;
}

function parameterSetting({ path, text }: PackFileText): Setting {
  const overrides = overridesOf(ifValid(() => parseYamlValue(path, text)));
  return {
    text: `the group or node values in ${path}`,
    isUnsupportedOn: ({ id, name, memberOf: groups, capabilities }) =>
      lacks(capabilities, 'node-parameters') &&
      matchingScopes(overrides, { id, name, groups }).length > 0,
  };
}

function overrideSettings({ path, text }: PackFileText, scope: string): Setting[] {
  const [pack = ''] = path.split('/');
  return (ifValid(() => overridesIn(text, levelOfScope(scope))) ?? []).map((override) => ({
    text: `override "${pack}.${overrideLine({ ...override, node: '' })}"`,
    isUnsupportedOn: (node) => ignoresOverride(node, pack, override),
  }));
}

/** @param shortages a cache of `findNeededNodes`, because most monitors share a group */
async function monitorSettings(
  sql: Sql,
  { path, text }: PackFileText,
  shortages: Map<string, ReadonlySet<string>>,
): Promise<Setting[]> {
  const monitor = ifValid(() => parseMonitorFile(path, text));
  if (monitor === undefined || monitor.type === 'heartbeat' || monitor.paused) return [];
  const { nodes, group, probes } = monitor;
  let needed: ReadonlySet<string> = new Set(nodes);
  if (nodes.length === 0) {
    const key = `${probes} ${group}`;
    needed = shortages.get(key) ?? (await findNeededNodes(sql, group, probes));
    shortages.set(key, needed);
  }
  return [
    {
      text: `monitor ${monitorNameOf(path)}`,
      isUnsupportedOn: ({ id, name, capabilities }) =>
        lacks(capabilities, 'monitors') && (needed.has(id) || needed.has(name)),
    },
  ];
}

/** The nodes that would probe for a group. Older agents are included only for lack of others. */
async function findNeededNodes(
  sql: Sql,
  group: string,
  probes: number,
): Promise<ReadonlySet<string>> {
  const values: SqlValue[] = [probes];
  const inGroup = group === '' ? 'TRUE' : groupSetSql(readGroupSet(group), values);
  const { rows } = await sql.query<{ id: string }>(
    `SELECT id FROM "Node" WHERE admission = 'active' AND ${HAS_AGENT} AND ${inGroup}
     ORDER BY capabilities ? 'monitors' DESC NULLS LAST, md5(id) LIMIT $1`,
    values,
  );
  return new Set(rows.map(({ id }) => id));
}

/** An old revision can hold any YAML in these files. Their readers report the errors. */
export function ifValid<Value>(parse: () => Value): Value | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

function watchSettings({ path, text }: { path: string; text: string }): Setting[] {
  const watch = watchIn(text);
  if (watch === null) return [];
  const isNewer = watch.log?.source.includes('*') || watch.log?.allow_truncation !== undefined;
  const usesContainers =
    containerOf(watch.log?.source ?? '') !== undefined ||
    watch.running?.containers.some((name) => name.includes('@')) === true;
  // Agents of 0.1.0 skip the file. Those of 0.2.0 reject it, whether or not it applies to them.
  const isUnsupportedOn = ({ id, name, memberOf, capabilities }: OutdatedNode): boolean =>
    lacks(capabilities, 'watches')
      ? watchAppliesTo(watch, [id, name], new Set(memberOf))
      : (isNewer && lacks(capabilities, 'log-globs')) ||
        (usesContainers && lacks(capabilities, 'container-watches'));
  return [{ text: path.replace(WATCH_FILE, 'check $1.$2'), isUnsupportedOn }];
}
