import { pastMaintenance } from '@/common/alerting/engine/node-maintenance';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import {
  AVAILABILITY_DAYS,
  type Availability,
  availabilityOf,
  sumOfAvailability,
} from '@/common/monitoring/availability';
import type { Database } from '@/server/db/database';
import { findNodeRoles } from '@/server/fleet/nodes/document-store';
import { findStatuses } from '@/server/fleet/nodes/node-event-store';
import type { CheckStore } from '@/server/monitoring/checks/check-store';
import { findPastMaintenance } from './silences/silence-store';

export interface AvailabilityServiceDeps {
  readonly database: Database;
  readonly checks: Pick<CheckStore, 'spans' | 'having'>;
  readonly clock: Clock;
}

const PAST_MS = Math.max(...AVAILABILITY_DAYS) * 86_400_000;

export function createAvailabilityService({ database, checks, clock }: AvailabilityServiceDeps) {
  /** The nodes' history over the whole period. */
  async function pastOf(nodeIds: readonly string[], nowMs: number) {
    const sinceMs = nowMs - PAST_MS;
    const [nodes, statuses, silences] = await Promise.all([
      database.prisma.node.findMany({
        where: { id: { in: [...nodeIds] } },
        select: { id: true, memberOf: true },
      }),
      findStatuses(database, nodeIds, sinceMs),
      findPastMaintenance(database, sinceMs),
    ]);
    const maintenanceOf = pastMaintenance(silences, await findNodeRoles(database, silences), {
      startMs: sinceMs,
      endMs: nowMs,
    });
    return nodes.map((node) => ({
      id: node.id,
      node: statuses.get(node.id) ?? [],
      maintenanceOf: (check?: string) => maintenanceOf(node, check),
    }));
  }

  return {
    /** @throws {AppError} NOT_FOUND */
    async ofNode(nodeId: string): Promise<readonly Availability[]> {
      const nowMs = clock.wallMs();
      const [past] = await pastOf([nodeId], nowMs);
      if (past === undefined) throw new AppError('NOT_FOUND', `Node ${nodeId} not found.`);
      return availabilityOf({ node: past.node, maintenance: past.maintenanceOf() }, nowMs);
    },

    /** Availability on one node, or aggregated over up to 500 nodes that run the check. */
    async ofCheck(check: string, nodeId: string | undefined): Promise<readonly Availability[]> {
      const nowMs = clock.wallMs();
      const rows = await checks.having(check, nodeId);
      const spans = await checks.spans(rows, nowMs - PAST_MS);
      const byNode = new Map(rows.map((row, index) => [row.nodeId, spans[index] ?? []]));
      const past = await pastOf([...byNode.keys()], nowMs);
      return sumOfAvailability(
        past.map(({ id, node, maintenanceOf }) =>
          availabilityOf(
            { node, check: byNode.get(id) ?? [], maintenance: maintenanceOf(check) },
            nowMs,
          ),
        ),
      );
    },
  };
}
