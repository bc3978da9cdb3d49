import type { FactValue } from '@/common/base/fact';
import { type CollectorStatus, collectorStatus } from '@/common/fleet/collector';
import type { CollectorView } from '@/common/fleet/node';
import type { Database, Sql } from '@/server/db/database';
import type { NewFacts } from '@/server/fleet/nodes/node-facts';
import { isNewer, type Origin, placeOf } from '@/server/platform/report-origin';

export type CollectorStore = ReturnType<typeof createCollectorStore>;

/** The latest status and facts of each node's collectors. */
export function createCollectorStore({ prisma }: Database) {
  return {
    /** Ignores statuses older than the stored ones. */
    async saveStatuses(
      sql: Sql,
      origin: Origin,
      statuses: readonly CollectorStatus[],
    ): Promise<void> {
      if (statuses.length === 0) return;
      await sql.query(
        `INSERT INTO "NodeCollector" ("nodeId", collector, status, state, "statusAt",
           "statusEpoch", "statusSequence")
         SELECT $1, value->>'collector', value, value->>'state', $5, $2, $3
         FROM jsonb_array_elements($6::jsonb)
         ON CONFLICT ("nodeId", collector) DO UPDATE
         SET status = excluded.status, state = excluded.state, "statusAt" = excluded."statusAt",
           "statusEpoch" = excluded."statusEpoch", "statusSequence" = excluded."statusSequence"
         WHERE ${isNewerThan('status')}`,
        [...placeOf(origin), new Date(origin.atMs), JSON.stringify(lastOfEach(statuses))],
      );
    },

    /**
     * Facts that precede a collector's first status are stored in a pending row.
     * @returns the saved facts; the others were outdated
     */
    async saveFacts(
      sql: Sql,
      origin: Origin,
      facts: readonly NewFacts[],
    ): Promise<readonly NewFacts[]> {
      const taken: NewFacts[] = [];
      for (const { collector, json } of facts) {
        const { affected } = await sql.query(
          `INSERT INTO "NodeCollector" ("nodeId", collector, status, state, "statusAt",
             facts, "factsAt", "factsEpoch", "factsSequence")
           VALUES ($1, $6, '{}', 'pending', 'epoch', $7::jsonb, $5, $2, $3)
           ON CONFLICT ("nodeId", collector) DO UPDATE
           SET facts = excluded.facts, "factsAt" = excluded."factsAt",
             "factsEpoch" = excluded."factsEpoch", "factsSequence" = excluded."factsSequence"
           WHERE ${isNewerThan('facts')}`,
          [...placeOf(origin), new Date(origin.atMs), collector, json === '' ? null : json],
        );
        if (affected > 0) taken.push({ collector, json });
      }
      return taken;
    },

    async list(nodeId: string): Promise<CollectorView[]> {
      const rows = await prisma.nodeCollector.findMany({
        where: { nodeId },
        orderBy: { collector: 'asc' },
      });
      return rows.flatMap(({ status, facts }) => {
        const parsed = collectorStatus.safeParse(status);
        return parsed.success ? [{ ...parsed.data, facts: (facts ?? null) as FactValue }] : [];
      });
    },
  };
}

function isNewerThan(part: 'status' | 'facts'): string {
  return isNewer({
    epoch: `"NodeCollector"."${part}Epoch"`,
    sequence: `"NodeCollector"."${part}Sequence"`,
  });
}

/** A statement cannot update a row twice, so a report's last status wins. */
function lastOfEach(statuses: readonly CollectorStatus[]): readonly CollectorStatus[] {
  return [...new Map(statuses.map((status) => [status.collector, status])).values()];
}
