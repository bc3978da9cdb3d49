import { LineCounter, stringify } from 'yaml';
import { parseYaml, parseYamlValue } from '@/common/base/parse-yaml';
import {
  type CheckOverride,
  OVERRIDE_PARAMETERS,
  overrideLine,
  overrideLines,
  parseOverride,
} from '@/common/monitoring/check-override';
import { withParameters } from '@/common/packs/edits/level-parameters';
import { withoutValues } from '@/common/packs/edits/set-values';
import type { PushedLevel } from '@/common/packs/pack-revision';

const FILE = 'parameters.yaml';
const HELP = 'Check settings for groups, nodes and mounts. Edit them on the page of the check.';

export function overridesIn(text: string, level: PushedLevel): CheckOverride[] {
  return overrideLines(Object(parseYamlValue(FILE, text))[OVERRIDE_PARAMETERS[level]]).map(
    parseOverride,
  );
}

/** The numeric values that a parameters file sets or defines. */
export function valuesIn(text: string, names: readonly string[]): Record<string, number> {
  const written = Object(parseYamlValue(FILE, text));
  const values = names.map(
    (name) => [name, Number.parseFloat(written[name]?.default ?? written[name])] as const,
  );
  return Object.fromEntries(values.filter(([, value]) => Number.isFinite(value)));
}

/** Sets `values`, and unsets the other `names`. */
export function withThresholds(
  text: string,
  names: readonly string[],
  values: Readonly<Record<string, number>>,
): string {
  const unset = names.filter((name) => !(name in values));
  const set = Object.keys(values).length === 0 ? text : withParameters(text, stringify(values));
  return set === '' ? '' : (withoutValues(set, unset) ?? '');
}

/** Replaces the entry with the same check and selectors. An empty override removes it. */
export function withOverride(
  text: string,
  level: PushedLevel,
  override: CheckOverride,
  pack = '',
): string {
  const keyOf = ({ check, group, node, mount }: CheckOverride) =>
    JSON.stringify([
      check.startsWith(`${pack}.`) ? check.slice(pack.length + 1) : check,
      group,
      node,
      mount,
    ]);
  const before = overridesIn(text, level);
  const others = before.filter((one) => keyOf(one) !== keyOf(override));
  const isEmpty = override.enabled === null && Object.keys(override.values).length === 0;
  if (isEmpty && others.length === before.length) return text;
  const lines = [...others, ...(isEmpty ? [] : [override])].map(overrideLine);
  const document = parseYaml(text, new LineCounter());
  const name = OVERRIDE_PARAMETERS[level];
  if (lines.length === 0) document.delete(name);
  else document.set(name, document.createNode({ type: 'strings', help: HELP, default: lines }));
  return Object.keys(document.toJS()).length === 0 ? '' : document.toString({ lineWidth: 0 });
}

/** Removes every override of one node. */
export function withoutNode(text: string, level: PushedLevel, nodeId: string): string {
  return overridesIn(text, level)
    .filter(({ node }) => node === nodeId)
    .reduce((rest, one) => withOverride(rest, level, { ...one, enabled: null, values: {} }), text);
}
