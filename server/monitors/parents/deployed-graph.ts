import { ParentGraph } from '@/common/fleet/parent-graph';
import type { Sql } from '@/server/db/database';
import { listNodeParents } from '@/server/fleet/nodes/node-parent-store';
import type { DeployedMonitor } from '../deployed-monitors';

/** The parents that are in effect. */
export async function readDeployedGraph(
  sql: Sql,
  monitors: readonly DeployedMonitor[],
): Promise<ParentGraph> {
  return new ParentGraph([
    ...(await listNodeParents(sql)),
    ...monitors.map(({ name, definition }) => ({
      ref: `monitor:${name}`,
      name: definition?.title || name,
      parents: definition?.parents ?? [],
    })),
  ]);
}
