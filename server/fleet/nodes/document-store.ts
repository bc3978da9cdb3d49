import type { NodeRoles } from '@/common/alerting/engine/node-maintenance';
import type { Silence } from '@/common/alerting/silence';
import {
  ALL_KEYS,
  type DocumentKind,
  type DocumentOf,
  readDocument,
} from '@/common/protocol/node-document';
import type { Database, Sql } from '@/server/db/database';
import { isNewer, type Origin, placeOf } from '@/server/platform/report-origin';
import type { ReportedDocument } from './reported-document';

/** The node roles that these silences match on. Usually there are none, and no query runs. */
export async function findNodeRoles(
  sql: Sql,
  silences: readonly Pick<Silence, 'matcher'>[],
): Promise<NodeRoles> {
  if (silences.every(({ matcher }) => matcher.roles.length === 0)) return new Map();
  const { rows } = await sql.query<{ nodeId: string; roles: readonly string[] }>(
    `SELECT "nodeId", array_agg(key ORDER BY key) AS roles FROM "NodeDocument"
     WHERE kind = 'role' AND key <> '${ALL_KEYS}' GROUP BY "nodeId"`,
  );
  return new Map(rows.map(({ nodeId, roles }) => [nodeId, roles]));
}

export type DocumentStore = ReturnType<typeof createDocumentStore>;

/** Stores the nodes' configuration documents. */
export function createDocumentStore(database: Database) {
  return {
    /**
     * Saves documents newer than the stored ones. The key list is stored as a document too:
     * unlisted keys are deleted, and older reports cannot restore them.
     */
    async save(sql: Sql, origin: Origin, reported: readonly ReportedDocument[]): Promise<void> {
      if (reported.length === 0) return;
      await sql.query(SAVE, [...placeOf(origin), new Date(origin.atMs), JSON.stringify(reported)]);
      const lists = reported.filter(({ key }) => key === ALL_KEYS);
      if (lists.length === 0) return;
      await sql.query(DROP_DOCUMENTS, placeOf(origin));
      if (lists.some(({ kind }) => kind === 'check')) await sql.query(DROP_CHECKS, placeOf(origin));
    },

    /** A node's documents of a kind by key, except incompatible ones. */
    async list<Kind extends DocumentKind>(
      nodeId: string,
      kind: Kind,
    ): Promise<readonly DocumentOf<Kind>[]> {
      const { rows } = await database.query<{ json: string }>(
        `SELECT json::text AS json FROM "NodeDocument"
         WHERE "nodeId" = $1 AND kind = $2 AND key <> '${ALL_KEYS}' ORDER BY key COLLATE "C"`,
        [nodeId, kind],
      );
      return rows.flatMap(({ json }) => readDocument(kind, json) ?? []);
    },

    /** @returns `undefined` for an absent or incompatible document */
    async find<Kind extends DocumentKind>(
      nodeId: string,
      kind: Kind,
      key: string,
    ): Promise<DocumentOf<Kind> | undefined> {
      const { rows } = await database.query<{ json: string }>(
        `SELECT json::text AS json FROM "NodeDocument"
         WHERE "nodeId" = $1 AND kind = $2 AND key = $3 AND key <> '${ALL_KEYS}'`,
        [nodeId, kind, key],
      );
      return rows[0] && readDocument(kind, rows[0].json);
    },
  };
}

/**
 * SQL that selects a node's key list. With `=` on the kind, PostgreSQL may choose the kind and key
 * index and read the lists of all nodes: 14 ms per report with 1,000 nodes.
 */
const isListOf = (kind: string) =>
  `list."nodeId" = $1 AND list.kind IS NOT DISTINCT FROM ${kind} AND list.key = '${ALL_KEYS}'`;

/** Whether a list that is not older than the report lacks the key, as SQL. */
function isUnlisted(kind: string, key: string): string {
  return `EXISTS (SELECT FROM "NodeDocument" list
    WHERE ${isListOf(kind)}
      AND NOT list.json ? ${key}
      AND NOT (${isNewer({ epoch: 'list.epoch', sequence: 'list.sequence' })}))`;
}

const SAVE = `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence)
  SELECT $1, reported.kind, reported.key, reported.content, $5, $2, $3
  FROM jsonb_to_recordset($6::jsonb) AS reported(kind text, key text, content jsonb)
  WHERE reported.key = '${ALL_KEYS}' OR NOT ${isUnlisted('reported.kind', 'reported.key')}
  ON CONFLICT ("nodeId", kind, key) DO UPDATE
  SET json = excluded.json, at = excluded.at, epoch = excluded.epoch, sequence = excluded.sequence
  WHERE ${isNewer({ epoch: '"NodeDocument".epoch', sequence: '"NodeDocument".sequence' })}`;

/**
 * Deletes rows missing from this report's key list, if the list was accepted. Rows from newer
 * reports survive a late list.
 */
function dropUnlisted(table: string, key: string, kind: string): string {
  return `DELETE FROM ${table} one USING "NodeDocument" list
    WHERE ${isListOf(kind)} AND (list.epoch, list.sequence) = ($2, $3)
      AND one."nodeId" = $1 AND one.${key} <> '${ALL_KEYS}' AND NOT list.json ? one.${key}
      AND ${isNewer({ epoch: 'one.epoch', sequence: 'one.sequence' })}`;
}

const DROP_DOCUMENTS = dropUnlisted('"NodeDocument"', 'key', 'one.kind');
const DROP_CHECKS = dropUnlisted('"NodeCheck"', '"check"', "'check'");
