import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { ZoneEdit, ZoneKeyStep, ZoneModule } from '@/common/fleet/zone';
import type { ModulesApplied } from '@/common/protocol/zone-config';
import { deleteSecretsOfScope } from '@/server/access/secrets/secret-store';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { isGone } from '../nodes/status-sql';

/** A zone's database row. */
export interface StoredZone extends ZoneEdit {
  readonly hasGossip: boolean;
  readonly hasDns: boolean;
  readonly hasRaft: boolean;
  readonly isRaftCreated: boolean;
  readonly raftFounders: readonly string[];
  readonly createdMs: number;
}

export interface StoredKey {
  readonly zone: string;
  readonly id: string;
  readonly salt: Uint8Array;
  readonly step: ZoneKeyStep;
  readonly createdMs: number;
  readonly stepMs: number;
}

/** Sorted by name. */
export async function listZones(sql: Sql): Promise<readonly StoredZone[]> {
  const { rows } = await sql.query<Omit<StoredZone, 'createdMs'> & { readonly createdAt: Date }>(
    `SELECT name, note, parent, "hasGossip", "hasDns", "hasRaft", "isRaftCreated", "raftFounders",
       "createdAt"
     FROM "Zone" ORDER BY name COLLATE "C"`,
  );
  return rows.map(({ createdAt, ...zone }) => ({ ...zone, createdMs: createdAt.getTime() }));
}

/** Oldest first. */
export async function listKeys(sql: Sql): Promise<readonly StoredKey[]> {
  const { rows } = await sql.query<
    Pick<StoredKey, 'zone' | 'id' | 'salt' | 'step'> & { createdAt: Date; stepAt: Date }
  >(`SELECT zone, id, salt, step, "createdAt", "stepAt" FROM "ZoneKey" ORDER BY "createdAt", id`);
  return rows.map(({ createdAt, stepAt, salt, ...key }) => ({
    ...key,
    salt: new Uint8Array(salt),
    createdMs: createdAt.getTime(),
    stepMs: stepAt.getTime(),
  }));
}

/** Node counts by zone, including pending nodes. */
export async function countNodes(sql: Sql): Promise<ReadonlyMap<string, number>> {
  const { rows } = await sql.query<{ zone: string; nodes: number }>(
    `SELECT ${ZONE_OF_NODE} AS zone, count(*)::int4 AS nodes FROM "Node" GROUP BY 1`,
  );
  return new Map(rows.map(({ zone, nodes }) => [zone, nodes]));
}

/** Serialises zone changes. */
export async function lockZones(sql: Sql): Promise<void> {
  await sql.query('LOCK TABLE "Zone" IN EXCLUSIVE MODE');
}

/** @returns false if the name exists */
export async function addZone(sql: Sql, zone: ZoneEdit, nowMs: number): Promise<boolean> {
  const { affected } = await sql.query(
    `INSERT INTO "Zone" (name, note, parent, "createdAt") VALUES ($1, $2, $3, $4)
     ON CONFLICT (name) DO NOTHING`,
    [zone.name, zone.note, zone.parent, new Date(nowMs)],
  );
  return affected === 1;
}

export async function saveZone(sql: Sql, { name, note, parent }: ZoneEdit): Promise<void> {
  await sql.prisma.zone.updateMany({ where: { name }, data: { note, parent } });
}

export async function setGossip(sql: Sql, name: string, hasGossip: boolean): Promise<void> {
  await sql.prisma.zone.updateMany({ where: { name }, data: { hasGossip } });
}

export const SWITCH_COLUMNS = { dns: 'hasDns', raft: 'hasRaft' } as const;

/** Founders are only valid while the zone is being watched, so the Raft switch discards them. */
export async function setModule(
  sql: Sql,
  name: string,
  module: ZoneModule,
  isOn: boolean,
): Promise<void> {
  const data = module === 'raft' ? { hasRaft: isOn, raftFounders: [] } : { hasDns: isOn };
  await sql.prisma.zone.updateMany({ where: { name }, data });
}

export async function saveRaftCreation(
  sql: Sql,
  { name, isRaftCreated, raftFounders }: StoredZone,
): Promise<void> {
  const data = { isRaftCreated, raftFounders: [...raftFounders] };
  await sql.prisma.zone.updateMany({ where: { name }, data });
}

export async function removeZone(sql: Sql, name: string): Promise<void> {
  await deleteSecretsOfScope(sql, `zone:${name}`);
  await sql.prisma.zone.deleteMany({ where: { name } });
}

export async function addKey(
  sql: Sql,
  { zone, id, salt, step }: Pick<StoredKey, 'zone' | 'id' | 'salt' | 'step'>,
  nowMs: number,
): Promise<void> {
  const now = new Date(nowMs);
  const data = { zone, id, salt: new Uint8Array(salt), step, createdAt: now, stepAt: now };
  await sql.prisma.zoneKey.create({ data });
}

export async function moveKeys(
  sql: Sql,
  zone: string,
  { from, to, nowMs }: { readonly from: ZoneKeyStep; readonly to: ZoneKeyStep; nowMs: number },
): Promise<void> {
  const data = { step: to, stepAt: new Date(nowMs) };
  await sql.prisma.zoneKey.updateMany({ where: { zone, step: from }, data });
}

/**
 * Deletes `leaving` keys except `kept`.
 * @returns the number deleted
 */
export async function dropLeaving(
  sql: Sql,
  zone: string,
  stored: readonly string[],
): Promise<number> {
  const where = { zone, step: 'leaving', id: { notIn: [...stored] } };
  return (await sql.prisma.zoneKey.deleteMany({ where })).count;
}

/** @param step defaults to all steps */
export async function dropKeys(sql: Sql, zone: string, step?: ZoneKeyStep): Promise<void> {
  await sql.prisma.zoneKey.deleteMany({ where: { zone, ...(step !== undefined && { step }) } });
}

/** Among live, zone-aware nodes: those that have not confirmed a key, and a count of the rest. */
export interface Confirmation {
  readonly confirmed: number;
  readonly awaited: readonly { readonly id: string; readonly name: string }[];
}

/**
 * Covers the zone's nodes and the parent zone's relay candidates, unless they are gone. Includes
 * stale nodes that peers can reach, which would appear dead without the new key.
 * @param asked `held`: entries in `heldKey` format, any of which counts
 */
export async function confirmationOf(
  sql: Sql,
  asked: {
    readonly zone: string;
    readonly parent: string | null;
    readonly held: readonly string[];
    readonly nowMs: number;
  },
): Promise<Confirmation> {
  const { rows } = await sql.query<{ id: string; name: string; isHeld: boolean }>(
    `SELECT id, name, "zoneKeys" && $3::text[] AS "isHeld" FROM "Node"
     WHERE admission = 'active' AND "zoneKeysAt" IS NOT NULL
       AND (GREATEST("lastReportAt", "zoneKeysAt") >= $4 OR "peerState" = 'alive')
       AND NOT ${isGone('dead')} AND NOT ${isGone('left')}
       AND (${ZONE_OF_NODE} = $1 OR (${ZONE_OF_NODE} = $2 AND "mayRelay"))
     ORDER BY name COLLATE "C", id`,
    [asked.zone, asked.parent, asked.held, new Date(asked.nowMs - STALE_AFTER_MS)],
  );
  return {
    confirmed: rows.filter(({ isHeld }) => isHeld).length,
    awaited: rows.filter(({ isHeld }) => !isHeld).map(({ id, name }) => ({ id, name })),
  };
}

export interface Holder {
  readonly zone: string;
  /** Lines of `issuedKey`. */
  readonly given: readonly string[];
}

export async function findKeyHolder(sql: Sql, nodeId: string) {
  const { rows } = await sql.query<Holder>(
    `SELECT ${ZONE_OF_NODE} AS zone, "zoneKeysGiven" AS given FROM "Node" WHERE id = $1`,
    [nodeId],
  );
  return rows;
}

export async function findRotatingZones(sql: Sql) {
  const { rows } = await sql.query<{ zone: string }>(
    `SELECT DISTINCT zone FROM "ZoneKey" WHERE step IN ('installed', 'leaving')`,
  );
  return rows;
}

export async function lockNodeZone(sql: Sql, nodeId: string) {
  const { rows } = await sql.query<{
    name: string;
    before: string;
    applied: ModulesApplied | null;
  }>(
    `SELECT name, ${ZONE_OF_NODE} AS before, "zoneModules" AS applied
     FROM "Node" WHERE id = $1 FOR UPDATE`,
    [nodeId],
  );
  return rows;
}

export async function saveNodeZone(sql: Sql, nodeId: string, zone: string): Promise<void> {
  await sql.prisma.node.updateMany({ where: { id: nodeId }, data: { zone } });
}
