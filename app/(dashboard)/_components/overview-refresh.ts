const SMALL_FLEET_NODES_MAX = 100;

export interface CardRefresh {
  readonly intervalMs: number;
  /** Whether to read again after every change of a service. */
  readonly isLive: boolean;
}

/** Services and the audit are counted over all nodes, so a large fleet reads them less often. */
export function cardRefresh(nodeCount: number): CardRefresh {
  const isSmall = nodeCount <= SMALL_FLEET_NODES_MAX;
  return { intervalMs: isSmall ? 10_000 : 60_000, isLive: isSmall };
}
