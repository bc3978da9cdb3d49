import type { CollectContext } from '../define-collector';

/**
 * Whether this machine listens: where the parameter `enabled` says so, and in the group that `enabled_if_group` names.
 * @returns why it does not; `undefined` where it does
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
