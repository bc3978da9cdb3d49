import type { FleetPause, FleetSwitchView } from '@/common/compliance/fleet-pause';
import type { SwitchPosition } from '@/common/protocol/enforcement-config';
import type { Sql } from '@/server/db/database';
import { Prisma } from '@/server/db/generated/client';
import { toJson } from '@/server/db/json-column';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';

const NAMED_MAX = 10;

/** The kill switch state. The serial is 0 before the first pause. */
export async function findSwitch(sql: Sql): Promise<SwitchPosition> {
  const { rows } = await sql.query<SwitchPosition>(
    'SELECT serial::float8, pause FROM "FleetSwitch"',
  );
  return rows[0] ?? { serial: 0, pause: null };
}

/** Reads the kill switch and locks it until the transaction ends. */
export async function lockSwitch(sql: Sql): Promise<SwitchPosition> {
  await sql.query('LOCK TABLE "FleetSwitch" IN EXCLUSIVE MODE');
  return findSwitch(sql);
}

export async function saveSwitch(sql: Sql, serial: number, pause: FleetPause | null) {
  const row = { id: 'fleet', serial, pause: pause === null ? Prisma.DbNull : toJson(pause) };
  await sql.prisma.fleetSwitch.upsert({ where: { id: row.id }, create: row, update: row });
}

/** Saves a node's confirmed state, unless it has confirmed a newer one. */
export async function saveConfirmed(sql: Sql, nodeId: string, { serial, pause }: SwitchPosition) {
  await sql.query(
    `INSERT INTO "NodeSwitch" ("nodeId", serial, "isPaused")
     SELECT id, $2, $3 FROM "Node" WHERE id = $1
     ON CONFLICT ("nodeId") DO UPDATE SET serial = $2, "isPaused" = $3
     WHERE "NodeSwitch".serial < $2`,
    [nodeId, serial, pause !== null],
  );
}

/** An earlier pause is no confirmation, because a peer may have ended it. */
export async function findSwitchView(sql: Sql): Promise<FleetSwitchView> {
  const { serial, pause } = await findSwitch(sql);
  const { rows } = await sql.query<Omit<FleetSwitchView, 'pause'>>(
    `WITH node AS (
       SELECT id, name, CASE WHEN $2 THEN serial IS NOT DISTINCT FROM $1::bigint
         ELSE "isPaused" IS NOT TRUE END AS follows
       FROM "Node" LEFT JOIN "NodeSwitch" ON "nodeId" = id WHERE admission = 'active' AND ${HAS_AGENT})
     SELECT count(*)::int AS nodes, count(*) FILTER (WHERE follows)::int AS confirmed,
       (SELECT coalesce(json_agg(named), '[]') FROM (SELECT id, name FROM node WHERE NOT follows
          ORDER BY name COLLATE "C", id LIMIT $3) named) AS unconfirmed
     FROM node`,
    [serial, pause !== null, NAMED_MAX],
  );
  return { pause, ...(rows[0] ?? { nodes: 0, confirmed: 0, unconfirmed: [] }) };
}
