import type { NodeRoles } from '@/common/alerting/engine/node-maintenance';
import type { Silence } from '@/common/alerting/silence';
import {
  ALL_KEYS,
  type DocumentKind,
  type DocumentOf,
  readDocument,
} from '@/common/protocol/node-document';
import type { Database, Sql } from '@/server/db/database';
import { DOCUMENTS, isDefinedRoleSql } from '@/server/db/document-sql';
import { currentEpochs, INCOMING, isNewer, ORIGIN_COLUMNS } from '@/server/platform/report-origin';
import { DROP_UNLISTED_ENTRIES } from './inactive-store';
import { byKind, type ReportedDocuments, type ReportedKind } from './reported-document';
import { markReplaced, shareDocuments } from './shared-document-store';

/** The node roles that these silences match on. Usually there are none, and no query runs. */
export async function findNodeRoles(
  sql: Sql,
  silences: readonly Pick<Silence, 'matcher'>[],
): Promise<NodeRoles> {
  if (silences.every(({ matcher }) => matcher.roles.length === 0)) return new Map();
  const { rows } = await sql.query<{ nodeId: string; roles: readonly string[] }>(
    `SELECT "nodeId", array_agg(key ORDER BY key) AS roles FROM "NodeDocument"
     WHERE ${isDefinedRoleSql('"NodeDocument"')} GROUP BY "nodeId"`,
  );
  return new Map(rows.map(({ nodeId, roles }) => [nodeId, roles]));
}

export type DocumentStore = ReturnType<typeof createDocumentStore>;

/** Stores the nodes' configuration documents. */
export function createDocumentStore(database: Database) {
  return {
    /**
     * Saves documents newer than the stored ones. The key list is stored as a document too:
     * unlisted keys are deleted, and older reports cannot restore them. Each node may appear only
     * once.
     */
    async save(sql: Sql, reports: readonly ReportedDocuments[]): Promise<void> {
      const { own, changed } = await shareDocuments(sql, reports.flatMap(byKind));
      await saveOwn(sql, own);
      await markReplaced(sql, changed);
    },

    /** A node's documents of a kind by key, except incompatible ones. */
    async list<Kind extends DocumentKind>(
      nodeId: string,
      kind: Kind,
    ): Promise<readonly DocumentOf<Kind>[]> {
      const { rows } = await database.query<{ json: string }>(
        `SELECT json::text AS json FROM ${DOCUMENTS} doc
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
        `SELECT json::text AS json FROM ${DOCUMENTS} doc
         WHERE "nodeId" = $1 AND kind = $2 AND key = $3 AND key <> '${ALL_KEYS}'`,
        [nodeId, kind, key],
      );
      return rows[0] && readDocument(kind, rows[0].json);
    },
  };
}

async function saveOwn(sql: Sql, reported: readonly ReportedKind[]): Promise<void> {
  if (reported.length === 0) return;
  const incoming = reported.map(({ origin, kind, documents }) => {
    return { ...origin, at: new Date(origin.atMs), kind, documents };
  });
  const { rows } = await sql.query<{ list: string }>(SAVE, [
    JSON.stringify(incoming),
    currentEpochs(reported),
  ]);
  const accepted = new Set(rows.map(({ list }) => list));
  const lists = reported
    .filter(({ origin, kind }) => accepted.has(`${origin.nodeId} ${kind}`))
    .map(({ origin, kind, documents }) => {
      return { ...origin, kind, keys: documents.find(({ key }) => key === ALL_KEYS)?.content };
    });
  if (lists.length === 0) return;
  await sql.query(DROP_UNLISTED, [JSON.stringify(lists), lists.map(({ nodeId }) => nodeId)]);
}

/**
 * Omits keys that a newer list lacks, and returns the accepted lists. With `=` on a list's kind,
 * PostgreSQL may choose the kind and key index and read the lists of all nodes.
 */
const SAVE = `WITH incoming AS MATERIALIZED (
    SELECT incoming.*, (SELECT json FROM "NodeDocument" list
      WHERE list."nodeId" = incoming."nodeId" AND list.kind IS NOT DISTINCT FROM incoming.kind
        AND list.key = '${ALL_KEYS}'
        AND NOT ${isNewer({ epoch: 'list.epoch', sequence: 'list.sequence' }, INCOMING)}) AS "newerList"
    FROM jsonb_to_recordset($1::jsonb)
      AS incoming(${ORIGIN_COLUMNS}, at timestamptz, kind text, documents jsonb)
  ), saved AS (
    INSERT INTO "NodeDocument" AS stored ("nodeId", kind, key, json, at, epoch, sequence)
    SELECT "nodeId", kind, key, content, at, epoch, sequence
    FROM incoming, jsonb_to_recordset(documents) AS reported(key text, content jsonb)
    WHERE "newerList" IS NULL OR "newerList" ? key
    ON CONFLICT ("nodeId", kind, key) DO UPDATE
    SET json = excluded.json, at = excluded.at, epoch = excluded.epoch, sequence = excluded.sequence
    WHERE ${isNewer(
      { epoch: 'stored.epoch', sequence: 'stored.sequence' },
      {
        epoch: 'excluded.epoch',
        sequence: 'excluded.sequence',
        current: '($2::jsonb ->> excluded."nodeId")',
      },
    )}
    RETURNING "nodeId", kind, key
  )
  SELECT "nodeId" || ' ' || kind AS list FROM saved WHERE key = '${ALL_KEYS}'`;

/** Deletes rows that an accepted key list lacks. Rows from newer reports survive a late list. */
function dropUnlisted(table: string, key: string, kind: string): string {
  return `DELETE FROM ${table} one USING incoming
    WHERE one."nodeId" = ANY($2::text[]) AND one."nodeId" = incoming."nodeId"
      AND incoming.kind IS NOT DISTINCT FROM ${kind}
      AND one.${key} <> '${ALL_KEYS}' AND one.${key} <> ALL(incoming.keys)
      AND ${isNewer({ epoch: 'one.epoch', sequence: 'one.sequence' }, INCOMING)}`;
}

const DROP_UNLISTED = `WITH incoming AS (
    SELECT * FROM jsonb_to_recordset($1::jsonb) AS incoming(${ORIGIN_COLUMNS}, kind text, keys text[])
  ), checks AS (${dropUnlisted('"NodeCheck"', '"check"', "'check'")}),
  entries AS (${DROP_UNLISTED_ENTRIES})
  ${dropUnlisted('"NodeDocument"', 'key', 'one.kind')}`;
