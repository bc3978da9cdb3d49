import type { PackFile, PackOverride } from '@/agent/packs/pack-tree';
import { outranks } from '@/common/base/pack';
import {
  coerceParameter,
  PARAMETER_TYPES,
  type ParameterDefinition,
  parameterMismatch,
} from '@/common/base/parameter';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { readCheck } from '@/common/monitoring/read-check';
import type { HostDefinitions } from '@/common/packs/pack-validation';

/** Whether a host may have the definition that an override needs. */
export function mayBeOnHosts(
  { assumed, scope }: HostDefinitions,
  { pack, kind, name, level, value }: PackOverride,
): boolean {
  const accepts = (definition: Pick<ParameterDefinition, 'type' | 'unit'>): boolean =>
    parameterMismatch(definition, coerceParameter(definition, value)) === undefined;
  if (assumed?.includes('additions'))
    return kind !== 'parameters' || PARAMETER_TYPES.some((type) => accepts({ type }));
  return (scope?.additions ?? [])
    .filter((added) => added.pack === pack && added.kind === kind && added.name === name)
    .filter((added) => !outranks(added.level, level))
    .some(({ type, unit }) => type === null || accepts({ type, unit }));
}

/**
 * Whether only hosts that replace a built-in collector may ever read it for this file.
 * @param file omitted for a template
 */
export function mayBeReplaced(
  { scope }: HostDefinitions,
  collector: string,
  file?: PackFile,
): boolean {
  if (scope === undefined) return false;
  const nodes = scope.nodes.filter(({ collectors }) => collectors.includes(collector));
  if (nodes.length === 0) return true;
  const check = file?.kind === 'checks' ? readCheck(file) : undefined;
  if (check === undefined || 'problem' in check) return false;
  // Only a node can evaluate the condition.
  if (check.condition !== null) return true;
  if (check.group === null) return false;
  const isFor = compileGroupSet(readGroupSet(check.group));
  return !nodes.some(({ groups }) => isFor(new Set(groups)));
}
