import {
  type CheckOverride,
  matchingOverrides,
  OVERRIDE_PARAMETERS,
  overrideLines,
  parseOverride,
} from '@/common/monitoring/check-override';
import type { LayeredParameters } from './layered-parameters';
import { matchingScopes, type ScopedNode, splitScope } from './parameter-scope';

/** Two groups of a node set different values, and the node has no value of its own. */
export interface GroupConflict {
  /** The check's name within its pack; empty if the values are for the whole pack. */
  readonly check: string;
  /** Empty if the values are for every item. */
  readonly item: string;
  /** A parameter's name, or `enabled`. */
  readonly setting: string;
  /** The group whose value the node uses. */
  readonly winner: string;
  readonly loser: string;
}

interface Assignment {
  readonly setting: string;
  /** Empty unless the value is for all nodes of a group. */
  readonly group: string;
  /** As JSON, for comparison. */
  readonly value: string | undefined;
}

/** Prepares a search for the conflicts between a node's groups in one pack. */
export function groupConflictFinder(
  pack: string,
  layers: LayeredParameters,
): (node: ScopedNode) => GroupConflict[] {
  const overrides = checkOverrides(pack, layers);
  const targets = new Map(
    overrides.map(({ check, mount }) => [`${check} ${mount}`, { check, item: mount }]),
  );
  return (node) => {
    const ofPack = matchingScopes(layers.overrides, node).flatMap((override) => {
      const { kind, name } = splitScope(override.scope);
      return Object.keys(override.values).map((setting) => ({
        setting,
        group: kind === 'group' ? name.toLowerCase() : '',
        value: JSON.stringify(layers.valuesWith([override])(setting)),
      }));
    });
    const target = { ...node, groups: new Set(node.groups) };
    const ofChecks = [...targets.values()].flatMap(({ check, item }) => {
      const own = overrides.filter((one) => one.check === check && one.mount === item);
      const assignments = matchingOverrides(own, target, item).flatMap(assignmentsOf);
      // A value for an item is an intended exception to the pack's values.
      const inherited = ofPack.filter(
        ({ setting }) => item === '' && assignments.some((one) => one.setting === setting),
      );
      return conflictsIn([...inherited, ...assignments], check, item);
    });
    return [...conflictsIn(ofPack, '', ''), ...ofChecks];
  };
}

/** Skips malformed entries, as agents do. */
function checkOverrides(pack: string, layers: LayeredParameters): CheckOverride[] {
  return Object.values(OVERRIDE_PARAMETERS)
    .flatMap((list) => overrideLines(layers.valuesWith([])(list)))
    .flatMap((line) => {
      try {
        const { check, ...rest } = parseOverride(line);
        return [
          { ...rest, check: check.startsWith(`${pack}.`) ? check.slice(pack.length + 1) : check },
        ];
      } catch {
        return [];
      }
    });
}

function assignmentsOf({ group, node, enabled, values }: CheckOverride): Assignment[] {
  return Object.entries({ ...values, ...(enabled !== null && { enabled }) }).map(
    ([setting, value]) => ({
      setting,
      group: node === '' ? group : '',
      value: JSON.stringify(value),
    }),
  );
}

/** @param assignments in ascending precedence */
function conflictsIn(
  assignments: readonly Assignment[],
  check: string,
  item: string,
): GroupConflict[] {
  const winners = new Map(assignments.map((one) => [one.setting, one]));
  const lastOfGroup = new Map(assignments.map((one) => [`${one.setting} ${one.group}`, one]));
  return [...lastOfGroup.values()].flatMap(({ setting, group, value }) => {
    const winner = winners.get(setting);
    if (!winner?.group || group === '' || winner.value === value) return [];
    return [{ check, item, setting, winner: winner.group, loser: group }];
  });
}
