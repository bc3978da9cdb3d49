import { containerSource } from '@/common/fleet/log-source';
import type { CheckTraits } from '@/common/monitoring/check-traits';

/** The Logs page for a problem. A container's problem opens that container's log. */
export function logsPath(nodeId: string, check: string, item = '', traits?: CheckTraits): string {
  // A "must be running" check names such an item `container web`.
  const name = traits?.itemKind === 'container' ? item : /^container (\S+)$/.exec(item)?.[1];
  const source = name && !name.includes(' ') && { source: containerSource(name) };
  return `/nodes/${nodeId}/logs?${new URLSearchParams({ check, ...source })}`;
}
