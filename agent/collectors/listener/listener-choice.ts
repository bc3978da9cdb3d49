import type { CollectContext } from '../define-collector';

/**
 * A listener runs if its `enabled` parameter is set or the node is in the group `enabled_if_group`.
 * @returns the reason for not listening; otherwise `undefined`
 */
export function whyNotListening(
  pack: string,
  { parameters, groups }: Pick<CollectContext, 'parameters' | 'groups'>,
): string | undefined {
  const group = parameters.text('enabled_if_group');
  if (parameters.flag('enabled') || groups.has(group)) return undefined;
  const why = `the parameter ${pack}.enabled is false`;
  return group === '' ? why : `${why}, and this host is not in the group ${group}`;
}
