import type { InventoryNode } from '@/common/fleet/node-inventory';
import type { Database } from '@/server/db/database';
import type { NodeModel } from '@/server/db/generated/models';
import { findRowDetails, type HealthMoment } from './node-health-queries';
import { nodeDetail } from './node-row';
import { HAS_AGENT } from './status-sql';

/** One statement selects the nodes, so that none is missed while the fleet changes. */
export async function findInventory(
  database: Database,
  moment: HealthMoment,
): Promise<InventoryNode[]> {
  const { rows } = await database.query<NodeModel>(
    `SELECT * FROM "Node" WHERE ${HAS_AGENT} ORDER BY name, id`,
  );
  const nodes = rows
    .map((row) => nodeDetail(row))
    .filter(({ admission }) => admission === 'active');
  return nodes.map(await findRowDetails(database, nodes, moment)).map((node) => ({
    id: node.id,
    name: node.name,
    hostname: node.hostname,
    zone: node.zone,
    groups: node.groups,
    memberOf: node.memberOf,
    addresses: node.addresses,
    lastAddress: node.lastAddress,
    os: node.os,
    agentVersion: node.agentVersion,
    health: node.health,
  }));
}
