import { isSameItem } from '@/common/monitoring/item-name';
import type { ThresholdLevel, ThresholdScope } from '@/common/monitoring/threshold';

/** The level of a scope in any spelling that the agent accepts. An exact spelling is preferred. */
export function findLevel(
  levels: readonly ThresholdLevel[],
  { zone, group, nodeId, mount }: ThresholdScope,
  nodeName?: string,
): ThresholdLevel | undefined {
  const matches = levels.filter(
    ({ scope }) =>
      scope !== null &&
      scope.zone === zone &&
      scope.group === group &&
      isSameNode(scope.nodeId, nodeId, nodeName) &&
      isSameItem(scope.mount, mount),
  );
  return (
    matches.find(({ scope }) => scope?.nodeId === nodeId && scope.mount === mount) ?? matches.at(-1)
  );
}

/** Whether a scope can inherit from a level. Only a single node inherits from zones and groups. */
export function isBroader(
  { scope: level }: ThresholdLevel,
  { nodeId, mount }: ThresholdScope,
  nodeName?: string,
): boolean {
  if (level === null) return true;
  if (level.mount !== '' && !isSameItem(level.mount, mount)) return false;
  return nodeId === ''
    ? level.zone + level.group + level.nodeId === ''
    : level.nodeId === '' || isSameNode(level.nodeId, nodeId, nodeName);
}

function isSameNode(selector: string, id: string, name = ''): boolean {
  return selector === id || (name !== '' && selector.toLowerCase() === name.toLowerCase());
}
