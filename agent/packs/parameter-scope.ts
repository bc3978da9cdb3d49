import type { Json } from '@/common/base/json';
import { fromJson } from '@/common/expression/json';
import { withNumerals } from '@/common/expression/numerals';
import type { Path } from '@/common/expression/path';
import { type RootScope, treeScope } from '@/common/expression/scope';
import { Missing } from '@/common/expression/values';
import type { Pack } from './pack-tree';

interface ParameterScope extends RootScope {
  readonly isFromHost: boolean;
}

/** The values of `{{parameters.…}}` in a pack's expressions. Secrets are missing. */
export function parameterScope({
  name,
  parameters,
  isFromHost,
}: Pick<Pack, 'name' | 'parameters' | 'isFromHost'>): ParameterScope {
  const open = parameters.filter(({ definition }) => definition.secret !== true);
  const values: Json = Object.fromEntries(
    open.map((each): [string, Json] => [each.name, each.value as Json]),
  );
  const spellings = Object.fromEntries(open.map((each) => [each.name, each.spellings]));
  const tree = treeScope(withNumerals(fromJson(values), spellings), (path) => {
    const parameter = open.find((each) => each.name === path.segments[0]);
    if (parameter === undefined) return undefined;
    const { level, place, definition } = parameter;
    const unit = definition.unit === undefined ? {} : { unit: definition.unit };
    return { source: `parameter of the pack ${name}, ${place}`, pack: name, level, ...unit };
  });
  const isSecret = (path: Path) =>
    parameters.some((each) => each.name === path.segments[0] && each.definition.secret === true);
  return {
    lookup: (path) =>
      isSecret(path)
        ? new Missing(`parameters.${path.segments[0]} is secret and not available to expressions`)
        : tree.lookup(path),
    origin: tree.origin,
    isFromHost: isFromHost === true,
  };
}

/** Whether these are the parameters of a pack that only the host's owner can change. */
export function isFromHost(parameters: Partial<ParameterScope> | undefined): boolean {
  return parameters?.isFromHost === true;
}
