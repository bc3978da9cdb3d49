import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';

export interface ReportedRuleFiles {
  readonly nodeId: string;
  /** The keys of the reported documents. */
  readonly keys: readonly string[];
}

/** Indexes the reported rule status of nodes for fleet counts. Call after saving the documents. */
export async function saveRules(sql: Sql, reported: readonly ReportedRuleFiles[]): Promise<void> {
  const files = reported.flatMap(({ nodeId, keys }) => keys.map((key) => ({ nodeId, key })));
  if (files.length === 0) return;
  await sql.query(SAVE, [JSON.stringify(files), reported.map(({ nodeId }) => nodeId)]);
}

const rulesOf = (nodeId: string, key: string) => `(SELECT json -> 'rules' FROM "NodeDocument" doc
  WHERE doc."nodeId" = ${nodeId} AND doc.kind = 'rules' AND doc.key = ${key})`;

const SAVE = `WITH file AS (
    SELECT * FROM jsonb_to_recordset($1::jsonb) AS file("nodeId" text, key text)
  ), reported AS (
    SELECT DISTINCT ON ("nodeId", key, name) "nodeId", key, name, state, "sinceMs"
    FROM file, jsonb_to_recordset(${rulesOf('file."nodeId"', 'file.key')})
      AS item(name text, state text, "sinceMs" float8)
  ), removed AS (
    DELETE FROM "NodeRule" old WHERE "nodeId" = ANY($2::text[]) AND CASE
      WHEN ("nodeId", rules) IN (SELECT * FROM file)
      THEN ("nodeId", rules, rule) NOT IN (SELECT "nodeId", key, name FROM reported)
      WHEN ("nodeId", '${ALL_KEYS}') IN (SELECT * FROM file)
      THEN ${rulesOf('old."nodeId"', 'old.rules')} IS NULL END
  )
  INSERT INTO "NodeRule" ("nodeId", rules, rule, state, since)
  SELECT "nodeId", key, name, state, to_timestamp("sinceMs" / 1000) FROM reported
  ON CONFLICT ("nodeId", rules, rule) DO UPDATE SET state = excluded.state, since = excluded.since
  WHERE ("NodeRule".state, "NodeRule".since) IS DISTINCT FROM (excluded.state, excluded.since)`;
