import { deleteSecretsOfScope } from '@/server/access/secrets/secret-store';
import type { Sql } from '@/server/db/database';
import type { NodeModel } from '@/server/db/generated/models';
import { toJson } from '@/server/db/json-column';
import { saveRemovedNode } from './revoked-node-store';

export async function findInactiveNodes(sql: Sql, ids: readonly string[]) {
  const { rows } = await sql.query<{ id: string }>(
    `SELECT known.id FROM unnest($1::text[]) AS known(id)
     LEFT JOIN "Node" node ON node.id = known.id AND node.admission IN ('active', 'quarantined')
     WHERE node.id IS NULL`,
    [ids],
  );
  return rows;
}

export async function addEnrolledNode(
  sql: Sql,
  given: {
    nodeId: string;
    publicKey: Uint8Array;
    hostname: string;
    groups: readonly string[];
    zone: string;
    agentVersion: string;
    admission: string;
    now: Date;
    machineId: string;
    bootId: string;
    address: string;
    tokenId: string;
    factsJson: string;
    addresses: readonly string[];
    os: string | null;
  },
): Promise<void> {
  await sql.query(
    `INSERT INTO "Node" (id, "publicKey", hostname, name, groups, "memberOf", zone, "agentVersion", admission,
       "admissionAt", "enrolledAt", "machineId", "bootId", "lastAddress", "enrolmentTokenId",
       "enrolmentFacts", addresses, os, "desiredRevision")
     VALUES ($1, $2, $3, $3, $4, $4, $5, $6, $7, $8, $8, $9, $10, $11, $12, $13::jsonb, $14, $15, $16)`,
    [
      given.nodeId,
      given.publicKey,
      given.hostname,
      given.groups,
      given.zone,
      given.agentVersion,
      given.admission,
      given.now,
      given.machineId,
      given.bootId,
      given.address,
      given.tokenId,
      given.factsJson,
      given.addresses,
      given.os,
      // Agents before 0.2.0 ignore revision 0.
      given.groups.length > 0 ? 1 : 0,
    ],
  );
}

export async function requestKeyRotation(sql: Sql, nodeId: string): Promise<void> {
  await sql.prisma.node.updateMany({ where: { id: nodeId }, data: { rotateKeyAsked: true } });
}

export async function deleteNode(sql: Sql, nodeId: string, nowMs: number): Promise<void> {
  await saveRemovedNode(sql, nodeId, nowMs);
  await deleteSecretsOfScope(sql, `node:${nodeId}`);
  await sql.prisma.node.deleteMany({ where: { id: nodeId } });
}

export async function saveAdmission(
  sql: Sql,
  given: { nodeId: string; admission: string; reason: string; at: Date },
): Promise<void> {
  const data = { admission: given.admission, admissionReason: given.reason, admissionAt: given.at };
  await sql.prisma.node.updateMany({ where: { id: given.nodeId }, data });
}

export async function saveTickets(
  sql: Sql,
  given: { id: string; ticket: Uint8Array | null; next: Uint8Array | null; duplicates: unknown },
): Promise<void> {
  const ticket = given.ticket && new Uint8Array(given.ticket);
  const nextTicket = given.next && new Uint8Array(given.next);
  const data = { ticket, nextTicket, claimants: toJson(given.duplicates) };
  await sql.prisma.node.updateMany({ where: { id: given.id }, data });
}

export async function saveQuarantine(
  sql: Sql,
  given: { id: string; reason: string; at: Date; duplicates: unknown },
): Promise<void> {
  const admission = { admission: 'quarantined', admissionReason: given.reason };
  const data = { ...admission, admissionAt: given.at, claimants: toJson(given.duplicates) };
  await sql.prisma.node.updateMany({ where: { id: given.id }, data });
}

export async function saveDuplicates(sql: Sql, id: string, duplicates: unknown): Promise<void> {
  await sql.prisma.node.updateMany({ where: { id }, data: { claimants: toJson(duplicates) } });
}

type QuarantinedRow = Pick<NodeModel, 'id' | 'admissionAt' | 'claimants'>;

export async function findQuarantined(sql: Sql): Promise<readonly QuarantinedRow[]> {
  const { rows } = await sql.query<QuarantinedRow>(
    `SELECT id, "admissionAt", claimants FROM "Node" WHERE admission = 'quarantined'`,
  );
  return rows;
}
