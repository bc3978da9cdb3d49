import type { Reachability } from '@/common/monitoring/reachability';
import type { Sql } from '@/server/db/database';
import { storableJson } from '../monitor-store';

export interface MemberRef {
  readonly nodeId: string;
  readonly roleId: string;
}

export interface StoredReachability extends MemberRef {
  readonly status: Reachability;
}

const SELECT = 'SELECT "nodeId", "roleId", status FROM "ServiceReachability"';

export async function findAllReachability(sql: Sql): Promise<readonly StoredReachability[]> {
  return (await sql.query<StoredReachability>(SELECT)).rows;
}

/** @param service its name, or the ID of its role */
export async function findReachability(
  sql: Sql,
  service: string,
): Promise<readonly StoredReachability[]> {
  const where = `WHERE $1 IN ("roleId", status ->> 'service')`;
  return (await sql.query<StoredReachability>(`${SELECT} ${where}`, [service])).rows;
}

export async function findUnreachable(sql: Sql): Promise<readonly StoredReachability[]> {
  return (await sql.query<StoredReachability>(`${SELECT} WHERE "hasProblem"`)).rows;
}

/** Skips removed nodes, and the members that an operator has forgotten meanwhile. */
export async function saveReachability(
  sql: Sql,
  members: readonly StoredReachability[],
): Promise<void> {
  await sql.query(
    `INSERT INTO "ServiceReachability" ("nodeId", "roleId", status, "hasProblem")
     SELECT "nodeId", "roleId", given.status, given.status -> 'problem' IS NOT NULL
     FROM jsonb_to_recordset($1::jsonb) AS given ("nodeId" text, "roleId" text, status jsonb)
       JOIN "Node" ON "Node".id = "nodeId"
     ON CONFLICT ("nodeId", "roleId") DO UPDATE
       SET status = excluded.status, "hasProblem" = excluded."hasProblem"
       WHERE NOT "ServiceReachability"."isForgotten"`,
    [storableJson(members)],
  );
}

export async function deleteReachability(sql: Sql, members: readonly MemberRef[]): Promise<void> {
  await sql.query(
    `DELETE FROM "ServiceReachability"
     WHERE ("nodeId", "roleId") IN (SELECT * FROM unnest($1::text[], $2::text[]))`,
    [members.map(({ nodeId }) => nodeId), members.map(({ roleId }) => roleId)],
  );
}

/** Erases what was learned, and marks the member for the server that probes it. */
export async function forgetReachability(sql: Sql, { nodeId, roleId }: MemberRef): Promise<void> {
  await sql.query(
    `UPDATE "ServiceReachability" SET "isForgotten" = true, "hasProblem" = false,
       status = status - 'problem' - 'recovery' || '{"paths": []}'
     WHERE "nodeId" = $1 AND "roleId" = $2`,
    [nodeId, roleId],
  );
}

/** Deletes and returns the members that were forgotten. */
export async function takeForgotten(sql: Sql): Promise<readonly MemberRef[]> {
  const { rows } = await sql.query<MemberRef>(
    'DELETE FROM "ServiceReachability" WHERE "isForgotten" RETURNING "nodeId", "roleId"',
  );
  return rows;
}
