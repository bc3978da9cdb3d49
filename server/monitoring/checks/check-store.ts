import type { CheckFilter, CheckGrouping, CheckQuery } from '@/common/monitoring/check-query';
import { type CheckSpan, withOutages } from '@/common/monitoring/check-span';
import type { CheckRow } from '@/common/monitoring/check-view';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Database, Sql } from '@/server/db/database';
import { DOCUMENTS } from '@/server/db/document-sql';
import { findStatuses } from '@/server/fleet/nodes/node-event-store';
import { countChecks, groupChecks } from './check-count-queries';
import { findDefinitions } from './check-definitions';
import { findHistory, findSpans, type HistoryQuery } from './check-history-queries';
import { findProblems, searchChecks } from './check-list-queries';
import { CHECK_COLUMNS, checkRow, type StoredCheck } from './check-row';
import { allChecksSql } from './inactive-check-sql';
import { findLogHints, type LogHintQuery } from './log-hint-queries';
import { findVitalStates } from './vital-state-queries';

/** A node's check with its stored explanation. */
export interface StoredCheckDetail {
  readonly row: CheckRow;
  /** The reported `CheckExplanation` parts from when the problem began. */
  readonly explanation: unknown;
}

/** Details from a check's definition, for lists. */
export interface CheckNote {
  readonly check: string;
  readonly summary: string;
  readonly way: string;
  readonly intervalMs: number;
}

export type CheckStore = ReturnType<typeof createCheckStore>;

/** Reads check status. Ingest writes it; see `server/monitoring`. */
export function createCheckStore(database: Database) {
  return {
    page: (query: CheckQuery, nowMs: number) => searchChecks(database, query, nowMs),
    counts: (filter: CheckFilter, nowMs: number) => countChecks(database, filter, nowMs),
    groups: (by: CheckGrouping, filter: CheckFilter, nowMs: number) =>
      groupChecks(database, by, filter, nowMs),
    vitals: () => findVitalStates(database),

    problems: async (nowMs: number) =>
      (await findProblems(database, nowMs)).map(({ handling: _, ...problem }) => problem),
    definitions: (check: string, nodeId: string | undefined) =>
      findDefinitions(database, check, nodeId),
    logHints: (query: LogHintQuery) => findLogHints(database, query),
    history: (query: HistoryQuery) => findHistory(database, query),
    spans: (rows: readonly CheckRow[], sinceMs: number) => findSpans(database, rows, sinceMs),

    /** Spans for display, in which a check is never OK during an outage. */
    async observedSpans(rows: readonly CheckRow[], sinceMs: number): Promise<CheckSpan[][]> {
      const [spans, statuses] = await Promise.all([
        findSpans(database, rows, sinceMs),
        findStatuses(database, [...new Set(rows.map(({ nodeId }) => nodeId))], sinceMs),
      ]);
      return rows.map(({ nodeId }, index) =>
        withOutages(spans[index] ?? [], statuses.get(nodeId) ?? []),
      );
    },

    /** A node's checks, most severe first and inapplicable ones last. */
    async ofNode(nodeId: string): Promise<CheckRow[]> {
      const { rows } = await database.query<StoredCheck>(
        `SELECT ${CHECK_COLUMNS} FROM ${allChecksSql()} c JOIN "Node" n ON n.id = c."nodeId"
         WHERE c."nodeId" = $1 ORDER BY c.applies DESC, c.rank, c."check" LIMIT 2000`,
        [nodeId],
      );
      return rows.map(checkRow);
    },

    /** One check on the given nodes, unordered. */
    async onNodes(check: string, nodeIds: readonly string[]): Promise<CheckRow[]> {
      const { rows } = await database.query<StoredCheck>(
        `SELECT ${CHECK_COLUMNS} FROM ${allChecksSql('$1')} c JOIN "Node" n ON n.id = c."nodeId"
         WHERE c."check" = $1 AND c."nodeId" = ANY($2::text[])`,
        [check, nodeIds],
      );
      return rows.map(checkRow);
    },

    /** A check where it applies, on one node or all. At most 500 rows, sorted by node ID. */
    async having(check: string, nodeId: string | undefined): Promise<CheckRow[]> {
      const { rows } = await database.query<StoredCheck>(
        `SELECT ${CHECK_COLUMNS} FROM "NodeCheck" c JOIN "Node" n ON n.id = c."nodeId"
         WHERE c."check" = $1 AND c.applies AND ($2::text IS NULL OR c."nodeId" = $2)
         ORDER BY c."nodeId" LIMIT 500`,
        [check, nodeId ?? null],
      );
      return rows.map(checkRow);
    },

    async notesOf(nodeId: string): Promise<ReadonlyMap<string, CheckNote>> {
      const { rows } = await database.query<CheckNote>(
        `SELECT "key" AS "check", json->>'summary' AS summary, json->>'way' AS way,
           (json->>'intervalMs')::float8 AS "intervalMs"
         FROM ${DOCUMENTS} doc WHERE "nodeId" = $1 AND kind = 'check' AND "key" <> '${ALL_KEYS}'`,
        [nodeId],
      );
      return new Map(rows.map((row) => [row.check, row]));
    },

    async find(nodeId: string, check: string): Promise<StoredCheckDetail | undefined> {
      const { rows } = await database.query<StoredCheck & { explanation: unknown }>(
        `SELECT ${CHECK_COLUMNS}, c.explanation
         FROM ${allChecksSql('$2')} c JOIN "Node" n ON n.id = c."nodeId"
         WHERE c."nodeId" = $1 AND c."check" = $2`,
        [nodeId, check],
      );
      const [found] = rows;
      if (found === undefined) return undefined;
      return { row: checkRow(found), explanation: found.explanation };
    },
  };
}

export async function findWorstInstances(
  sql: Sql,
  check: string,
  nodeId: string | null,
  limit: number,
) {
  const { rows } = await sql.query<StoredCheck>(
    `SELECT ${CHECK_COLUMNS} FROM "NodeCheck" c JOIN "Node" n ON n.id = c."nodeId"
     WHERE c."check" = $1 AND c.applies AND ($2::text IS NULL OR c."nodeId" = $2)
     ORDER BY c.rank, c."nodeId" LIMIT $3`,
    [check, nodeId, limit],
  );
  return rows;
}
