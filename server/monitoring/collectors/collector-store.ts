import type { FactValue } from '@/common/base/fact';
import { type CollectorStatus, collectorStatus } from '@/common/fleet/collector';
import type { CollectorView } from '@/common/fleet/node';
import type { Database, Sql } from '@/server/db/database';
import {
  entrySql,
  hasNewerEntry,
  type InactiveTable,
  saveInactive,
} from '@/server/fleet/nodes/inactive-store';
import type { NewFacts } from '@/server/fleet/nodes/node-facts';
import {
  currentEpochs,
  INCOMING,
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
export function createCollectorStore(database: Database) {
  return {
    /** Ignores statuses older than the stored ones. */
    async saveStatuses(sql: Sql, reports: readonly Reported<CollectorStatus>[]): Promise<void> {
      const newest = reports.map(({ origin, items }) => {
        const all = [...new Map(items.map((one) => [one.collector, one])).values()];
        const values = new Map(all.filter(isInactive).map((one) => [one.collector, [one]]));
        return { origin, items: all.filter((one) => !isInactive(one)), values };
      });
      const rows = rowsOf(newest, (status) => ({ status }));
      if (rows.length > 0)
        await sql.query(SAVE_STATUSES, [JSON.stringify(rows), currentEpochs(reports)]);
      await saveInactive(sql, INACTIVE, newest);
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
           "statusEpoch", "statusSequence", facts, "factsAt", "factsEpoch", "factsSequence")
         SELECT "nodeId", collector, coalesce(entry -> 2, '{}'),
           coalesce(entry -> 2 ->> 'state', 'pending'), 'epoch', coalesce(entry ->> 0, ''),
           coalesce((entry -> 1)::int8, 0), facts::jsonb, at, epoch, sequence
         FROM jsonb_to_recordset($1::jsonb) AS incoming(${ORIGIN_COLUMNS}, facts text),
           LATERAL (SELECT CASE WHEN ${HAS_NO_ROW}
             THEN ${entrySql('collector', 'incoming."nodeId"', 'incoming.collector')} END AS entry OFFSET 0) found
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
      const { rows } = await database.query<{ status: unknown; facts: unknown }>(
        `SELECT status, facts FROM ${ALL_COLLECTORS} c WHERE "nodeId" = $1 ORDER BY collector`,
        [nodeId],
      );
      return rows.flatMap(({ status, facts }) => {
        const parsed = collectorStatus.safeParse(status);
        return parsed.success ? [{ ...parsed.data, facts: (facts ?? null) as FactValue }] : [];
      });
    },
  };
}

/** "NodeCollector" with the collectors that are not eligible, as a FROM item; see `inactive-store.ts`. */
export const ALL_COLLECTORS = `(SELECT "nodeId", collector, state, status, facts FROM "NodeCollector"
  UNION ALL
  SELECT "nodeId", key, 'not-eligible'::text, value -> 2, NULL::jsonb
  FROM "NodeInactive" inactive, jsonb_each(entries) WHERE kind = 'collector' AND NOT EXISTS (
    SELECT FROM "NodeCollector" own WHERE own."nodeId" = inactive."nodeId" AND own.collector = key))`;

function isInactive({ state }: CollectorStatus): boolean {
  return state === 'not-eligible';
}

/** With EXISTS, PostgreSQL may hash the rows of all nodes. */
const HAS_NO_ROW = `(SELECT true FROM "NodeCollector" own
  WHERE own."nodeId" = incoming."nodeId" AND own.collector = incoming.collector) IS NULL`;

const SAVE_STATUSES = `INSERT INTO "NodeCollector" ("nodeId", collector, status, state, "statusAt",
    "statusEpoch", "statusSequence")
  SELECT "nodeId", collector, status, status->>'state', at, epoch, sequence
  FROM (SELECT *, $2::jsonb ->> "nodeId" AS "currentEpoch"
    FROM jsonb_to_recordset($1::jsonb) AS reported(${ORIGIN_COLUMNS}, status jsonb)) incoming
  WHERE CASE WHEN ${HAS_NO_ROW} THEN NOT ${hasNewerEntry('collector', 'incoming.collector')} ELSE true END
  ON CONFLICT ("nodeId", collector) DO UPDATE
  SET status = excluded.status, state = excluded.state, "statusAt" = excluded."statusAt",
    "statusEpoch" = excluded."statusEpoch", "statusSequence" = excluded."statusSequence"
  WHERE ${isNewerThan('status')}`;

const IS_REPLACED = `own."nodeId" = ANY($3::text[]) AND own."nodeId" = incoming."nodeId"
  AND entries ? own.collector
  AND ${isNewer({ epoch: 'own."statusEpoch"', sequence: 'own."statusSequence"' }, INCOMING)}`;

/** A row that has had facts stays, so that a late report cannot restore older ones. */
const INACTIVE: InactiveTable = {
  kind: 'collector',
  replaceRows: `deleted AS (
      DELETE FROM "NodeCollector" own USING incoming WHERE ${IS_REPLACED} AND "factsAt" IS NULL
    ), updated AS (
      UPDATE "NodeCollector" own SET status = entries -> own.collector -> 2, state = 'not-eligible',
        "statusEpoch" = incoming.epoch, "statusSequence" = incoming.sequence
      FROM incoming WHERE ${IS_REPLACED} AND "factsAt" IS NOT NULL)`,
};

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
