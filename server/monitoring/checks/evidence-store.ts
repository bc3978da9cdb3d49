import type { CheckEvidence, EvidenceLog } from '@/common/monitoring/check-evidence';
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

interface CapturedLog {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly log: EvidenceLog;
}

export async function findCapturedLog(sql: Sql, id: string): Promise<CapturedLog | undefined> {
  const { rows } = await sql.query<CapturedLog>(
    `SELECT "nodeId", node.name AS "nodeName", log
     FROM "CheckEvidence" evidence JOIN "Node" node ON node.id = evidence."nodeId"
     WHERE evidence.id = $1 AND log IS NOT NULL`,
    [BigInt(id)],
  );
  return rows[0];
}
