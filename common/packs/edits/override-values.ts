import { isMap, isScalar, type YAMLMap } from 'yaml';
import { AppError } from '@/common/base/errors';
import type { ParameterValue } from '@/common/base/parameter';
import { withLineFeeds } from '@/common/base/parse-yaml';
import { typedDocument } from '@/common/base/yaml-as-typed';
import { LayeredParameters } from '../parameters/layered-parameters';
import {
  isOverridesPath,
  OVERRIDES_FILE,
  overrideRefusal,
  type ParameterOverride,
} from '../parameters/parameter-overrides';
import { matchingScopes, type ScopedNode } from '../parameters/parameter-scope';
import type { EditedFile, PackEdit, PackTexts } from './pack-edit';
import { ownTextOf, type ParameterField, parameterFields } from './parameter-fields';
import { parseAssignments, unknownParameter } from './set-values';

/** A node, or a group given as a nameless node that is only in that group. */
export interface OverrideTarget {
  readonly node: ScopedNode;
  readonly levels: readonly [shipped: PackTexts, global: PackTexts, ...zone: PackTexts[]];
}

export function overrideFields(pack: string, { node, levels }: OverrideTarget): ParameterField[] {
  const layers = new LayeredParameters(pack, levels);
  const own = ownOverride(layers, node);
  const text = withLineFeeds(levels[1].get(overridesPath(pack, levels[1])) ?? '');
  const inherited = layers.valuesWith(
    matchingScopes(layers.overrides, node).filter((one) => one !== own),
  );
  return parameterFields(pack, { present: new Map(), below: [levels[0], levels[1]] }).map(
    (field) => {
      if (field.isSecret) return field;
      const isSet = Object.hasOwn(own?.values ?? {}, field.name);
      return {
        ...field,
        isSet,
        own: isSet ? (layers.valuesOn(node)(field.name) as ParameterValue) : null,
        ...(own && field.type === 'mapping' && ownTextOf(text, [...own.keys, field.name])),
        inherited: inherited(field.name) as ParameterValue,
      };
    },
  );
}

/**
 * Sets parameters for a group or node in the global scope, preserving comments.
 * @throws {AppError} NOT_FOUND for an unknown parameter; INVALID for an invalid value or a secret
 */
export function setOverrides(
  { pack, values, without = [] }: Extract<PackEdit, { does: 'set' }>,
  { node, levels: [shipped, global] }: OverrideTarget,
): EditedFile[] {
  const layers = new LayeredParameters(pack, [shipped, global]);
  if (layers.definitions.size === 0)
    throw new AppError('NOT_FOUND', `Pack ${pack} not found, or it has no parameters.`);
  const assigned = parseAssignments(layers.definitions, values);
  for (const name of [...assigned.keys(), ...without]) {
    const definition = layers.definitions.get(name);
    if (definition === undefined) throw unknownParameter(name, [...layers.definitions.keys()]);
    const refusal = overrideRefusal(name, definition);
    if (refusal !== undefined) throw new AppError('INVALID', `${refusal}.`);
  }
  const path = overridesPath(pack, global);
  const before = global.get(path) ?? null;
  const keys =
    ownOverride(layers, node)?.keys ??
    (node.id === '' ? (['groups', node.groups.join()] as const) : (['nodes', node.id] as const));
  const text = withEntry(before ?? '', keys, (entry) => {
    if (entry.items.length === 0 && node.name !== '') entry.commentBefore = ` ${node.name}`;
    for (const [name, value] of assigned) entry.set(name, value);
    for (const name of without) entry.delete(name);
  });
  return text === before ? [] : [{ path, text }];
}

function overridesPath(pack: string, global: PackTexts): string {
  return (
    [...global.keys()].findLast((each) => each.startsWith(`${pack}/`) && isOverridesPath(each)) ??
    `${pack}/${OVERRIDES_FILE}`
  );
}

/** Creates the entry, and removes what is empty afterwards. @returns null for an empty file */
function withEntry(
  text: string,
  keys: readonly string[],
  edit: (entry: YAMLMap) => void,
): string | null {
  const document = typedDocument(withLineFeeds(text), { stringKeys: true });
  const mapOf = (node: unknown): YAMLMap => {
    if (isMap(node)) return node;
    if (!node || isScalar(node)) return document.createNode({}) as YAMLMap;
    throw new AppError(
      'CONFLICT',
      `${OVERRIDES_FILE} uses an alias for ${keys.join('.')}. Edit the file instead.`,
    );
  };
  const descend = (map: YAMLMap, [key, ...rest]: readonly string[]): void => {
    if (key === undefined) return void edit(map);
    const child = mapOf(map.get(key));
    descend(child, rest);
    if (child.items.length === 0) map.delete(key);
    else map.set(key, child);
  };
  const root = mapOf(document.contents);
  document.contents = root;
  descend(root, keys);
  return root.items.length === 0 ? null : document.toString({ lineWidth: 0 });
}

function ownOverride(layers: LayeredParameters, node: ScopedNode): ParameterOverride | undefined {
  return matchingScopes(layers.overrides, node.id === '' ? node : { ...node, groups: [] }).at(-1);
}
