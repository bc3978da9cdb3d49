import type { MessageSource } from '@/common/alerting/alert-message';
import { type AlertRoute, alertRoute, routesOrDefault } from '@/common/alerting/alert-route';
import { deliveryTerms } from '@/common/alerting/channels/delivery-terms';
import type { AlertFleet, AlertSettings, FleetRole } from '@/common/alerting/engine/alert-settings';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';
import { channelSubject } from './channels/channel-problems';
import { listChannels, type StoredChannel } from './channels/channel-store';
import { listRoutes, type StoredRoute } from './route-store';
import { findSilences } from './silences/silence-store';

/**
 * Reads the alert configuration and fleet data.
 * @param revised proposed routes
 */
export async function readAlertSettings(
  sql: Sql,
  source: MessageSource,
  nowMs: number,
  revised = (routes: readonly StoredRoute[]) => routes,
): Promise<AlertSettings> {
  const [routes, all, silences, fleet] = [
    revised(await listRoutes(sql)),
    await listChannels(sql),
    await findSilences(sql, nowMs),
    await readFleet(sql),
  ];
  return {
    ...routeSettings(routes, all),
    pausedChannelIds: all.flatMap(({ id, isOn }) => (isOn ? [] : [id])),
    silences,
    source,
    fleet,
  };
}

/** What the router needs. */
export function routeSettings(
  routes: readonly StoredRoute[],
  all: readonly StoredChannel[],
): Pick<AlertSettings, 'routes' | 'channels'> {
  const channels = all.filter(({ isOn }) => isOn);
  return {
    routes: [
      ...failureRoutes(channels),
      ...routesOrDefault(
        routes.map(({ route }) => route),
        channels.map(({ id }) => id),
      ),
    ],
    channels: Object.fromEntries(
      channels.map(({ id, kind, terms }) => [id, deliveryTerms(kind, terms)]),
    ),
  };
}

/** Routes a channel's failure to all other channels, regardless of configured routes. */
function failureRoutes(channels: readonly StoredChannel[]): readonly AlertRoute[] {
  return channels.flatMap((failing) => {
    const others = channels.filter(({ id, trouble }) => id !== failing.id && trouble === null);
    if (failing.trouble === null) return [];
    const name = `channel ${failing.name} is failing`.slice(0, 64);
    const matcher = { kinds: ['external'], checks: [channelSubject(failing).check] };
    const channelIds = others.map(({ id }) => id).slice(0, 20);
    const steps = channelIds.length === 0 ? [] : [{ afterMs: 0, channelIds }];
    const route = alertRoute.safeParse({ name, matcher, steps });
    return route.success ? [route.data] : [];
  });
}

/** A zone depends on its relays if only relays report directly. */
async function readFleet(sql: Sql): Promise<AlertFleet> {
  const { rows } = await sql.query<{ nodes: number; zone: string | null; relays: string[] }>(
    `WITH node AS (
       SELECT id, COALESCE(NULLIF(zone, ''), 'default') AS zone, through, ${HAS_AGENT} AS "hasAgent"
       FROM "Node" WHERE admission = 'active'
     ), relayed AS (
       SELECT zone, array_agg(DISTINCT through) AS relays FROM node WHERE through <> '' GROUP BY zone
     )
     SELECT (SELECT count(*)::int4 FROM node) AS nodes, relayed.zone, relayed.relays
     FROM (SELECT 1) AS one LEFT JOIN relayed ON NOT EXISTS (
       SELECT 1 FROM node direct
       WHERE direct."hasAgent" AND direct.zone = relayed.zone AND direct.through = ''
         AND direct.id <> ALL (relayed.relays)
     )`,
  );
  const relays = rows.flatMap(({ zone, relays }) => (zone === null ? [] : [[zone, relays]]));
  const roles = await findFleetRoles(sql);
  return { nodes: rows[0]?.nodes ?? 0, relays: Object.fromEntries(relays), roles };
}

export async function deleteSetting(sql: Sql, name: string): Promise<void> {
  await sql.prisma.alertSetting.deleteMany({ where: { name } });
}

export async function saveSetting(sql: Sql, name: string, encrypted: Uint8Array): Promise<void> {
  const update = { sealed: new Uint8Array(encrypted) };
  await sql.prisma.alertSetting.upsert({ where: { name }, create: { name, ...update }, update });
}

/** Roles on either side of a dependency, with their nodes. */
export async function findFleetRoles(sql: Sql): Promise<readonly FleetRole[]> {
  const { rows } = await sql.query<FleetRole>(
    `WITH card AS (
       SELECT doc.key AS id, doc."nodeId", coalesce(doc.json->'needs', '[]') AS needs,
         coalesce(doc.json->'checks', '[]') AS checks
       FROM "NodeDocument" doc JOIN "Node" node ON node.id = doc."nodeId"
       WHERE doc.kind = 'role' AND doc.key <> '${ALL_KEYS}' AND node.admission = 'active'
     ), needed AS (
       SELECT DISTINCT jsonb_array_elements_text(needs) AS id FROM card WHERE needs <> '[]'
     )
     SELECT id, needs, checks, array_agg("nodeId" ORDER BY "nodeId") AS "nodeIds" FROM card
     WHERE needs <> '[]' OR id IN (SELECT id FROM needed)
     GROUP BY id, needs, checks ORDER BY id, needs, checks`,
  );
  return rows.map(({ id, needs, checks, nodeIds }) => ({ id, needs, checks, nodeIds }));
}
