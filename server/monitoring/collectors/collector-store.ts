import type { FactValue } from '@/common/base/fact';
import { type CollectorStatus, collectorStatus } from '@/common/fleet/collector';
import type { CollectorView } from '@/common/fleet/node';
import type { Database, Sql } from '@/server/db/database';
import type { NewFacts } from '@/server/fleet/nodes/node-facts';
import {
  currentEpochs,
  isNewer,
  type Origin,
  type OriginColumns,
} from '@/server/platform/report-origin';

/** A section of one report. A batch has at most one per node. */
interface Reported<Item> {
  readonly origin: Origin;
  readonly items: readonly Item[];
}

const ORIGIN_COLUMNS = '"nodeId" text, collector text, at timestamptz, epoch text, sequence int8';

export type CollectorStore = ReturnType<typeof createCollectorStore>;

/** The latest status and facts of each node's collectors. */
export function createCollectorStore({ prisma }: Database) {
  return {
    /** Ignores statuses older than the stored ones. */
    async saveStatuses(sql: Sql, reports: readonly Reported<CollectorStatus>[]): Promise<void> {
      const rows = rowsOf(reports, (status) => ({ status }));
      if (rows.length === 0) return;
      await sql.query(
        `INSERT INTO "NodeCollector" ("nodeId", collector, status, state, "statusAt",
           "statusEpoch", "statusSequence")
         SELECT "nodeId", collector, status, status->>'state', at, epoch, sequence
         FROM jsonb_to_recordset($1::jsonb) AS reported(${ORIGIN_COLUMNS}, status jsonb)
         ON CONFLICT ("nodeId", collector) DO UPDATE
         SET status = excluded.status, state = excluded.state, "statusAt" = excluded."statusAt",
           "statusEpoch" = excluded."statusEpoch", "statusSequence" = excluded."statusSequence"
         WHERE ${isNewerThan('status')}`,
        [JSON.stringify(rows), currentEpochs(reports)],
      );
    },

    /**
     * Facts that precede a collector's first status are stored in a pending row.
     * @returns the saved facts; the others were outdated
     */
    async saveFacts(
      sql: Sql,
      reports: readonly Reported<NewFacts>[],
    ): Promise<Reported<NewFacts>[]> {
      const rows = rowsOf(reports, ({ json }) => ({ facts: json || null }));
      if (rows.length === 0) return [];
      const written = await sql.query<{ key: string }>(
        `INSERT INTO "NodeCollector" ("nodeId", collector, status, state, "statusAt",
           facts, "factsAt", "factsEpoch", "factsSequence")
         SELECT "nodeId", collector, '{}', 'pending', 'epoch', facts::jsonb, at, epoch, sequence
         FROM jsonb_to_recordset($1::jsonb) AS reported(${ORIGIN_COLUMNS}, facts text)
         ON CONFLICT ("nodeId", collector) DO UPDATE
         SET facts = excluded.facts, "factsAt" = excluded."factsAt",
           "factsEpoch" = excluded."factsEpoch", "factsSequence" = excluded."factsSequence"
         WHERE ${isNewerThan('facts')}
         RETURNING "nodeId" || ' ' || collector AS key`,
        [JSON.stringify(rows), currentEpochs(reports)],
      );
      const saved = new Set(written.rows.map(({ key }) => key));
      return reports.map(({ origin, items }) => ({
        origin,
        items: items.filter(({ collector }) => saved.has(`${origin.nodeId} ${collector}`)),
      }));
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
  const of = (row: string): OriginColumns => ({
    epoch: `${row}."${part}Epoch"`,
    sequence: `${row}."${part}Sequence"`,
  });
  return isNewer(of('"NodeCollector"'), {
    ...of('excluded'),
    current: '($2::jsonb ->> excluded."nodeId")',
  });
}

/** A statement cannot update a row twice, so a report's last item for a collector wins. */
function rowsOf<Item extends { readonly collector: string }>(
  reports: readonly Reported<Item>[],
  columnsOf: (item: Item) => object,
): object[] {
  return reports.flatMap(({ origin: { nodeId, atMs, epoch, sequence }, items }) =>
    Array.from(new Map(items.map((item) => [item.collector, item])), ([collector, item]) => ({
      nodeId,
      collector,
      at: new Date(atMs),
      epoch,
      sequence,
      ...columnsOf(item),
    })),
  );
}
