import type { InventoryNode } from '@/common/fleet/node-inventory';
import type { ApiClient } from '@/server/api/console/console-client';

export interface FleetNode extends InventoryNode {
  /** The services that it has, whatever their health. */
  readonly services: readonly string[];
}

/** Every admitted node that has an agent. */
export async function readFleet(api: ApiClient['api']): Promise<FleetNode[]> {
  const nodes = await api.nodes.inventory.query();
  const rows = await api.roles.byNode.query();
  const servicesByNode = new Map(rows.map(({ nodeId, services }) => [nodeId, services]));
  return nodes.map((node) => ({ ...node, services: servicesByNode.get(node.id) ?? [] }));
}
