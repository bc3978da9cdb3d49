import type { CheckEvidence } from '@/common/monitoring/check-evidence';
import type { Sql } from '@/server/db/database';

export async function addEvidence(
  sql: Sql,
  nodeId: string,
  evidence: readonly CheckEvidence[],
): Promise<void> {
  if (evidence.length === 0) return;
  await sql.query(
    `INSERT INTO "CheckEvidence" ("nodeId", "check", item, at, processes, log)
     SELECT $1, "check", coalesce(item, ''), to_timestamp("atMs" / 1000), processes, log
     FROM jsonb_to_recordset($2::jsonb)
       AS captured("check" text, item text, "atMs" float8, processes jsonb, log jsonb)
     ON CONFLICT DO NOTHING`,
    [nodeId, JSON.stringify(evidence)],
  );
}
