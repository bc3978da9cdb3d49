import type { CompiledRules } from '../definitions/compiled-rules';

/** How the text of a template depends on the cluster's members. */
export function memberUse(
  template: string,
): Required<Pick<CompiledRules, 'listsMembers' | 'readsMembers'>> {
  return {
    listsMembers: /\b(?:ok_nodes|gossip_get_alive_nodes|service_members)\b|opsbro::draining/.test(
      template,
    ),
    readsMembers: /\b(?:nodes|ok_nodes|gossip_\w+_nodes|(?:service|enrolled)_members)\b/.test(
      template,
    ),
  };
}
