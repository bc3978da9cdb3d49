import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';

/** Indexes a node's reported rule status for fleet counts. */
export async function saveRules(sql: Sql, nodeId: string): Promise<void> {
  await sql.query(
    `DELETE FROM "NodeRule" old WHERE "nodeId" = $1 AND NOT EXISTS (${REPORTED}
      AND doc.key = old.rules AND item ->> 'name' = old.rule)`,
    [nodeId],
  );
  await sql.query(
    `INSERT INTO "NodeRule" ("nodeId", rules, rule, state, since)
     SELECT DISTINCT ON (doc.key, item ->> 'name') $1, doc.key, item ->> 'name', item ->> 'state',
       to_timestamp((item ->> 'sinceMs')::float8 / 1000)
     FROM ${DOCUMENTS}
     ON CONFLICT ("nodeId", rules, rule) DO UPDATE SET state = excluded.state, since = excluded.since
     WHERE ("NodeRule".state, "NodeRule".since) IS DISTINCT FROM (excluded.state, excluded.since)`,
    [nodeId],
  );
}

const DOCUMENTS = `"NodeDocument" doc, jsonb_array_elements(doc.json -> 'rules') AS item
  WHERE doc."nodeId" = $1 AND doc.kind = 'rules' AND doc.key <> '${ALL_KEYS}'`;

const REPORTED = `SELECT FROM ${DOCUMENTS}`;
