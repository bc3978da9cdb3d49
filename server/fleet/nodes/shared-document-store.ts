import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { INCOMING, isNewer, ORIGIN_COLUMNS } from '@/server/platform/report-origin';
import { completeSetOf, type DocumentSet, isSharedKind } from './document-set';
import type { ReportedKind } from './reported-document';

// A report with all of a node's documents of a kind stores only a reference to that set. Later
// changes are rows of "NodeDocument", and the reference lists the keys that they replaced or removed.
// So a key is visible in at most one of the two, and the node's rows are newer than its reference.

export interface SharingPlan {
  /** What remains to be saved in the nodes' own rows. */
  readonly own: readonly ReportedKind[];
  /** Call `markReplaced` with these afterwards. */
  readonly changed: readonly ReportedKind[];
}

/** What is stored for a node and kind, compared with an incoming report. */
interface Stored {
  /** Null without a reference. */
  readonly isAfterSet: boolean | null;
  readonly hasNewerRow: boolean;
}

interface SetUse {
  readonly reported: ReportedKind;
  readonly set: DocumentSet;
}

/** Stores references to complete sets, and omits documents that are older than a stored set. */
export async function shareDocuments(
  sql: Sql,
  reported: readonly ReportedKind[],
): Promise<SharingPlan> {
  const own = reported.filter(({ kind }) => !isSharedKind(kind));
  const changed: ReportedKind[] = [];
  const uses: SetUse[] = [];
  const sharable = reported.filter(({ kind }) => isSharedKind(kind));
  const stored = await lockStored(sql, sharable);
  for (const [index, one] of sharable.entries()) {
    const { isAfterSet, hasNewerRow } = stored[index] as Stored;
    if (isAfterSet === false) continue;
    const set = hasNewerRow ? undefined : completeSetOf(one);
    if (set !== undefined) {
      uses.push({ reported: one, set });
      own.push({ ...one, documents: one.documents.filter(({ key }) => key === ALL_KEYS) });
      continue;
    }
    own.push(one);
    if (isAfterSet) changed.push(one);
  }
  await saveUses(sql, uses);
  return { own, changed };
}

/** Hides the shared documents that a node has replaced or no longer lists. */
export async function markReplaced(sql: Sql, changed: readonly ReportedKind[]): Promise<void> {
  if (changed.length === 0) return;
  const ofKind = `own."nodeId" = used."nodeId" AND own.kind IS NOT DISTINCT FROM used.kind`;
  await sql.query(
    `UPDATE "NodeDocumentSet" used SET replaced = ARRAY(
       SELECT unnest(used.replaced)
       UNION SELECT key FROM "NodeDocument" own WHERE ${ofKind} AND key <> '${ALL_KEYS}'
         AND EXISTS (SELECT FROM "SharedDocument" WHERE hash = used.hash AND key = own.key)
       UNION (SELECT key FROM "SharedDocument" WHERE hash = used.hash
         EXCEPT SELECT jsonb_array_elements_text(json) FROM "NodeDocument" own
           WHERE ${ofKind} AND key = '${ALL_KEYS}'))
     FROM unnest($1::text[], $2::text[]) AS changed("nodeId", kind)
     WHERE used."nodeId" = changed."nodeId" AND used.kind = changed.kind`,
    [changed.map(({ origin }) => origin.nodeId), changed.map(({ kind }) => kind)],
  );
}

/** Sets per statement, to limit how long the connection is held. */
const SETS_AT_ONCE = 20;

/** Deletes the sets that no node uses. It skips those that a report is about to use. */
export async function deleteUnusedSets(sql: Sql): Promise<void> {
  for (;;) {
    const { affected } = await sql.query(
      `DELETE FROM "DocumentSet" WHERE hash = ANY(ARRAY(
         SELECT hash FROM "DocumentSet" sets
         WHERE NOT EXISTS (SELECT FROM "NodeDocumentSet" used WHERE used.hash = sets.hash)
         LIMIT $1 FOR UPDATE SKIP LOCKED))`,
      [SETS_AT_ONCE],
    );
    if (affected < SETS_AT_ONCE) return;
  }
}

/** Locks the nodes, because another server may be committing a report of an earlier session. */
async function lockStored(sql: Sql, reported: readonly ReportedKind[]): Promise<readonly Stored[]> {
  if (reported.length === 0) return [];
  await sql.query('SELECT FROM "Node" WHERE id = ANY($1::text[]) ORDER BY id FOR NO KEY UPDATE', [
    reported.map(({ origin }) => origin.nodeId),
  ]);
  const { rows } = await sql.query<Stored>(
    `SELECT
       (SELECT ${isNewer({ epoch: 'used.epoch', sequence: 'used.sequence' }, INCOMING)}
        FROM "NodeDocumentSet" used
        WHERE used."nodeId" = incoming."nodeId" AND used.kind = incoming.kind) AS "isAfterSet",
       (SELECT count(*) > 0 FROM "NodeDocument" own
        WHERE own."nodeId" = incoming."nodeId" AND own.kind IS NOT DISTINCT FROM incoming.kind
          AND NOT ${isNewer({ epoch: 'own.epoch', sequence: 'own.sequence' }, INCOMING)}) AS "hasNewerRow"
     FROM jsonb_to_recordset($1::jsonb) AS incoming(${ORIGIN_COLUMNS}, kind text, place int4)
     ORDER BY place`,
    [JSON.stringify(reported.map(({ origin, kind }, place) => ({ ...origin, kind, place })))],
  );
  return rows;
}

async function saveUses(sql: Sql, uses: readonly SetUse[]): Promise<void> {
  if (uses.length === 0) return;
  await saveSets(sql, new Map(uses.map(({ set }) => [set.hash, set])));
  const rows = uses.map(({ reported: { origin, kind }, set: { hash, states } }) => {
    return { ...origin, at: new Date(origin.atMs), kind, hash, states };
  });
  await sql.query(
    `WITH incoming AS (
       SELECT * FROM jsonb_to_recordset($1::jsonb)
         AS incoming(${ORIGIN_COLUMNS}, at timestamptz, kind text, hash text, states jsonb)
     ), outdated AS (
       DELETE FROM "NodeDocument" own USING incoming
       WHERE own."nodeId" = ANY($2::text[]) AND own."nodeId" = incoming."nodeId"
         AND own.kind IS NOT DISTINCT FROM incoming.kind AND own.key <> '${ALL_KEYS}'
     )
     INSERT INTO "NodeDocumentSet" ("nodeId", kind, hash, states, replaced, at, epoch, sequence)
     SELECT "nodeId", kind, hash, states, '{}', at, epoch, sequence FROM incoming
     ON CONFLICT ("nodeId", kind) DO UPDATE SET hash = excluded.hash, replaced = '{}',
       states = excluded.states, at = excluded.at, epoch = excluded.epoch, sequence = excluded.sequence`,
    [JSON.stringify(rows), rows.map(({ nodeId }) => nodeId)],
  );
}

/**
 * Creates the missing sets, and locks the others against deletion. Which sets exist is never cached,
 * because another server or a restore can change it.
 */
async function saveSets(sql: Sql, sets: ReadonlyMap<string, DocumentSet>): Promise<void> {
  const { rows } = await sql.query<{ hash: string }>(
    'SELECT hash FROM "DocumentSet" WHERE hash = ANY($1::text[]) FOR KEY SHARE',
    [[...sets.keys()]],
  );
  const stored = new Set(rows.map(({ hash }) => hash));
  const missing = [...sets.values()].filter(({ hash }) => !stored.has(hash));
  if (missing.length === 0) return;
  await sql.query(
    `WITH incoming AS (
       SELECT * FROM jsonb_to_recordset($1::jsonb) AS incoming(hash text, kind text, documents jsonb)
     ), created AS (
       INSERT INTO "DocumentSet" (hash, kind) SELECT hash, kind FROM incoming ORDER BY hash
       ON CONFLICT DO NOTHING RETURNING hash
     )
     INSERT INTO "SharedDocument" (hash, key, json)
     SELECT hash, key, content FROM created JOIN incoming USING (hash),
       jsonb_to_recordset(documents) AS reported(key text, content jsonb)`,
    [JSON.stringify(missing)],
  );
}
