import type { EvidenceLog } from '@/common/monitoring/check-evidence';
import type { Sql } from '@/server/db/database';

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
