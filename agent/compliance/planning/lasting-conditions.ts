import { pathsOf } from '@/common/expression/paths-of';
import type { Program } from '@/common/expression/program';
import { childrenOf, type Node } from '@/common/expression/syntax';
import type { Step } from './step';

/** Host functions whose result a pass does not change. */
const LASTING_FUNCTIONS: ReadonlySet<string> = new Set([
  'get_env',
  'gossip_get_zone',
  'hosting_driver_is_active',
  'is_in_detected_group',
  'is_in_group',
  'is_in_static_group',
  'system_get_os',
]);

/**
 * Whether a step still applies after the pass. Otherwise it may be one stage of a sequence, such as
 * stopping a service while a file is missing, and the opposite rule does not contradict it.
 */
export function isLasting({ file, rule }: Step): boolean {
  if (file.isLaunched) return false;
  const conditions = [
    file.compiled.condition,
    rule.condition,
    ...rule.environments.map(({ condition }) => condition),
  ].filter((program) => program !== null);
  const usesVariables = conditions.some(({ tree }) =>
    pathsOf(tree).some(({ root }) => root === 'variables'),
  );
  const variables = usesVariables ? rule.variables.map(([, program]) => program) : [];
  return ![...conditions, ...variables].some(readsHostState);
}

function readsHostState({ tree }: Program): boolean {
  const readsCollector = pathsOf(tree).some(
    ({ root, segments }) => root === 'collector' && segments[0] !== 'system',
  );
  return readsCollector || queriesHost(tree);
}

function queriesHost(node: Node): boolean {
  const isQuery = node.kind === 'call' && node.function.needs === 'host';
  return (
    (isQuery && !LASTING_FUNCTIONS.has(node.function.name)) || childrenOf(node).some(queriesHost)
  );
}
