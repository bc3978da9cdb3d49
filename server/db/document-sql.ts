import { ALL_KEYS } from '@/common/protocol/node-document';

/**
 * The documents of all nodes, as a FROM item with the columns of "NodeDocument". Checks, dashboards,
 * detectors and packs must be read through it, because most are stored once for many nodes; see
 * `shared-document-store.ts`. Filter it by values or in a correlated subquery: PostgreSQL cannot
 * push a join condition into it.
 */
export const DOCUMENTS = `(
  SELECT "nodeId", kind, key, json, at, epoch, sequence FROM "NodeDocument"
  UNION ALL
  SELECT used."nodeId", used.kind, shared.key,
    CASE WHEN used.states IS NULL THEN shared.json ELSE shared.json || (used.states -> shared.key) END,
    used.at, used.epoch, used.sequence
  FROM "NodeDocumentSet" used JOIN "SharedDocument" shared ON shared.hash = used.hash
  WHERE shared.key <> ALL(used.replaced))`;

/**
 * SQL for the distinct keys of a kind that any node has, including that of the key list. It uses a
 * loose index scan, because there are many documents but few keys.
 */
export function documentKeysSql(kind: string): string {
  return `WITH RECURSIVE step(key) AS (
      (SELECT key FROM "NodeDocument" WHERE kind = ${kind} ORDER BY key LIMIT 1)
      UNION ALL
      SELECT (SELECT next.key FROM "NodeDocument" next
              WHERE next.kind = ${kind} AND next.key > step.key ORDER BY next.key LIMIT 1)
      FROM step WHERE step.key IS NOT NULL
    )
    SELECT key FROM step WHERE key IS NOT NULL
    UNION
    SELECT shared.key FROM "DocumentSet" sets JOIN "SharedDocument" shared USING (hash),
      LATERAL (SELECT FROM "NodeDocumentSet" used
        WHERE used.hash = sets.hash AND shared.key <> ALL(used.replaced) LIMIT 1) used
    WHERE sets.kind = ${kind}`;
}

/** SQL for an expression over the `json` of the definition of a row of "NodeCheck". */
export function checkDefinitionSql(expression: string, row: string): string {
  return `(SELECT ${expression} FROM ${DOCUMENTS} doc
    WHERE doc."nodeId" = ${row}."nodeId" AND doc.kind = 'check' AND doc.key = ${row}."check" LIMIT 1)`;
}

/**
 * SQL that selects the roles that files define. Detected services affect neither alerts nor the
 * order of changes.
 * @param document the alias of a row of "NodeDocument"
 */
export function isDefinedRoleSql(document: string): string {
  return `${document}.kind = 'role' AND ${document}.key <> '${ALL_KEYS}'
    AND ${document}.json -> 'isDetected' IS NULL`;
}

/** SQL for lists of `ids` that have the same unchanged set of a kind. Any other node is alone. */
export function nodesWithSameDocumentsSql(nodeIds: string, kind: string): string {
  return `SELECT array_agg(id) AS ids FROM unnest(${nodeIds}::text[]) AS wanted(id)
    GROUP BY coalesce((SELECT hash FROM "NodeDocumentSet" used
      WHERE used."nodeId" = id AND used.kind = ${kind} AND replaced = '{}' AND states IS NULL
        AND NOT EXISTS (SELECT FROM "NodeDocument" own
          WHERE own."nodeId" = id AND own.kind IS NOT DISTINCT FROM ${kind} AND key <> '${ALL_KEYS}')), id)`;
}
