import type { Sql } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';

/** A node that had a TCP connection to a member of a service. */
export interface ServiceClient {
  readonly nodeId: string;
  /** The service's role, such as `redis.service`. */
  readonly roleId: string;
  readonly lastUsedMs: number;
}

const RETENTION_MS = 7 * 86_400_000;
/** They are stored with each alert of the service. */
const CLIENT_IDS_MAX = 50;

/** Every node's use of services in the last week, by role and then most recent first. */
export async function findServiceClients(sql: Sql): Promise<ServiceClient[]> {
  const { rows } = await sql.query<ServiceClient>(
    `SELECT "nodeId", "roleId", (extract(epoch FROM "lastUsedAt") * 1000)::float8 AS "lastUsedMs"
     FROM "ServiceClient" ORDER BY "roleId", "lastUsedAt" DESC, "nodeId"`,
  );
  return [...rows];
}

/** Records a use at `nowMs`. Repeated entries count once, and removed nodes are skipped. */
export async function saveServiceClients(
  sql: Sql,
  clients: readonly Omit<ServiceClient, 'lastUsedMs'>[],
  nowMs: number,
): Promise<void> {
  if (clients.length === 0) return;
  await sql.query(
    `INSERT INTO "ServiceClient" ("nodeId", "roleId", "lastUsedAt")
     SELECT DISTINCT node.id, used."roleId", $3::timestamptz
     FROM unnest($1::text[], $2::text[]) AS used("nodeId", "roleId")
       JOIN "Node" node ON node.id = used."nodeId"
     ON CONFLICT ("nodeId", "roleId") DO UPDATE SET "lastUsedAt" = excluded."lastUsedAt"`,
    [clients.map(({ nodeId }) => nodeId), clients.map(({ roleId }) => roleId), new Date(nowMs)],
  );
}

export async function expireServiceClients(sql: Sql, nowMs: number): Promise<void> {
  await sql.query(
    `DELETE FROM "ServiceClient"
     WHERE "lastUsedAt" < $1 AND NOT ${isRetained('"lastUsedAt"', RETENTION_MS)}`,
    [new Date(nowMs - RETENTION_MS)],
  );
}

/** The nodes that used these roles most recently, by role. */
export async function findClientIds(
  sql: Sql,
  roleIds: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  if (roleIds.length === 0) return new Map();
  const { rows } = await sql.query<{ roleId: string; ids: string[] }>(
    `SELECT "roleId", (array_agg("nodeId" ORDER BY "lastUsedAt" DESC, "nodeId"))[:${CLIENT_IDS_MAX}] AS ids
     FROM "ServiceClient" WHERE "roleId" = ANY($1::text[]) GROUP BY 1`,
    [roleIds],
  );
  return new Map(rows.map(({ roleId, ids }) => [roleId, ids]));
}
