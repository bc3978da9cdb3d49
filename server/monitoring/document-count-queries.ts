import { type DocumentKind, type DocumentOf, readDocument } from '@/common/protocol/node-document';
import type { Sql, SqlValue } from '@/server/db/database';
import { DOCUMENTS } from '@/server/db/document-sql';

/** Maximum nodes sampled. Others usually match, and can be queried individually. */
const NODES_MAX = 1_000;

export interface Counted<Document> {
  readonly document: Document;
  /** The number of nodes that reported this version. */
  readonly nodes: number;
}

/**
 * The reported versions of a document, most common first.
 * @param nodeId limits it to one node
 */
export async function countedDocuments<Kind extends DocumentKind>(
  sql: Sql,
  kind: Kind,
  key: string,
  nodeId?: string,
): Promise<Counted<DocumentOf<Kind>>[]> {
  const values: SqlValue[] = [kind, key];
  const ofNode = nodeId === undefined ? '' : `AND "nodeId" = $${values.push(nodeId)}`;
  const { rows } = await sql.query<{ json: string; nodes: number }>(
    `SELECT json::text AS json, count(*)::int4 AS nodes
     FROM (SELECT json FROM ${DOCUMENTS} doc WHERE kind = $1 AND "key" = $2 ${ofNode}
           LIMIT ${NODES_MAX}) reported
     GROUP BY reported.json ORDER BY nodes DESC, json LIMIT 50`,
    values,
  );
  return rows.flatMap(({ json, nodes }) => {
    const document = readDocument(kind, json);
    return document === undefined ? [] : [{ document, nodes }];
  });
}

/** Whether any SNMP device has this check. */
export async function isCheckOfDevices(sql: Sql, check: string): Promise<boolean> {
  const { rows } = await sql.query(
    `SELECT FROM ${DOCUMENTS} doc WHERE kind = 'check' AND key = $1
       AND "nodeId" IN (SELECT id FROM "Node" WHERE "deviceState" IS NOT NULL) LIMIT 1`,
    [check],
  );
  return rows.length > 0;
}
