import { randomUUID } from 'node:crypto';
import { type AlertMatcher, isEverything } from '@/common/alerting/alert-matcher';
import { compileMatcher } from '@/common/alerting/engine/matcher';
import { audienceOf } from '@/common/alerting/engine/preview';
import type { RouteAnswer, RouteEdit, RouteRequest, RouteRow } from '@/common/alerting/route-view';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { requireTimeZone } from '@/common/base/time-zone';
import type { Sql, Transactional } from '@/server/db/database';
import { FleetNames } from '@/server/monitoring/fleet-name-queries';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { readAlertSettings } from './alert-settings-store';
import { listChannels } from './channels/channel-store';
import { findHistoricalIncident } from './incidents/historical-incident-queries';
import { findOpenConditions } from './open-condition-queries';
import {
  listRoutes,
  lockRoutes,
  orderRoutes,
  removeRoute,
  type StoredRoute,
  saveRoute,
} from './route-store';

export interface RouteServiceDeps {
  readonly database: Transactional;
  readonly audit: AuditService;
  readonly bus: Pick<Bus, 'publish'>;
  readonly clock: Clock;
}

const ROUTES_MAX = 200;

export function createRouteService(deps: RouteServiceDeps) {
  const { database, clock } = deps;
  return {
    async list(): Promise<readonly RouteRow[]> {
      const [routes, open] = await Promise.all([
        listRoutes(database),
        findOpenConditions(database),
      ]);
      return routes.map(({ id, route }) => {
        const matches = compileMatcher(route.matcher);
        const matching = open.filter((one) => matches(one, one.severity)).length;
        return { ...route, id, matching };
      });
    },

    /**
     * Previews an alert's recipients with current or proposed routes.
     * @throws {AppError} NOT_FOUND for an unknown alert; INVALID for an invalid group expression or
     *   time zone
     */
    async preview({ incidentId, route, atMs }: RouteRequest): Promise<RouteAnswer> {
      if (route !== undefined) checkRoute(route);
      const nowMs = atMs ?? clock.wallMs();
      const { subjects } = await findHistoricalIncident(database, incidentId);
      const source = { name: '', url: null };
      const settings = await readAlertSettings(database, source, nowMs, (routes) =>
        route === undefined ? routes : withRoute(routes, route),
      );
      const conditions = subjects.map(({ condition }) => condition);
      const { routes, channels, refusingIds, silenceIds } = audienceOf(conditions, settings, nowMs);
      const names = new Map((await listChannels(database)).map(({ id, name }) => [id, name]));
      const nameOf = (id: string) => names.get(id) ?? id;
      return {
        routes,
        channels: channels.map(({ channelId: id, ...seat }) => ({ id, name: nameOf(id), ...seat })),
        refusing: refusingIds.map(nameOf),
        isSilenced: silenceIds.length > 0,
      };
    },

    unmatched: (matcher: AlertMatcher): Promise<string[]> =>
      new FleetNames(database).unmatched(matcher),

    ...routeChanges(deps),
  };
}

function routeChanges({ database, audit, bus }: RouteServiceDeps) {
  async function changed(change: (sql: Sql, routes: readonly StoredRoute[]) => Promise<void>) {
    await database.transaction(async (sql) => {
      await lockRoutes(sql);
      await change(sql, await listRoutes(sql));
    });
    bus.publish({ kind: 'alerts', what: 'settings', id: '' });
  }

  return {
    /** @throws {AppError} NOT_FOUND for an unknown route or channel; INVALID as `checkRoute` */
    async save(
      { id, ...given }: RouteEdit,
      by: Actor,
    ): Promise<{ readonly id: string; readonly warnings: readonly string[] }> {
      const fleet = new FleetNames(database);
      const route = { ...given, matcher: await fleet.resolve(given.matcher) };
      checkRoute(route);
      const routeId = id ?? randomUUID();
      await changed(async (sql, routes) => {
        const before = id === undefined ? undefined : found(routes, id).route;
        if (routes.length >= ROUTES_MAX && before === undefined) {
          throw new AppError('CONFLICT', `Limit of ${ROUTES_MAX} routes reached.`);
        }
        await checkChannels(sql, route);
        await saveRoute(sql, { id: routeId, route });
        if (before === undefined) await orderRoutes(sql, withNew({ id: routeId, route }, routes));
        const target = { target: `route:${routeId}`, targetName: route.name };
        await audit.record(sql, { by, action: 'route.save', ...target, before, after: route });
      });
      return { id: routeId, warnings: await fleet.unmatched(route.matcher) };
    },

    /** @throws {AppError} NOT_FOUND */
    async remove(id: string, by: Actor): Promise<void> {
      await changed(async (sql, routes) => {
        const { route } = found(routes, id);
        await removeRoute(sql, id);
        const target = { target: `route:${id}`, targetName: route.name };
        await audit.record(sql, { by, action: 'route.remove', ...target, before: route });
      });
    },

    /** @throws {AppError} CONFLICT unless `ids` lists all routes */
    async order(ids: readonly string[], by: Actor): Promise<void> {
      await changed(async (sql, routes) => {
        const before = routes.map(({ id }) => id);
        if ([...before].sort().join() !== [...new Set(ids)].sort().join()) {
          throw new AppError('CONFLICT', 'The routes have changed. Reload and try again.');
        }
        await orderRoutes(sql, ids);
        const names = (order: readonly string[]) => order.map((id) => found(routes, id).route.name);
        const change = { before: names(before), after: names(ids) };
        await audit.record(sql, { by, action: 'route.order', target: 'route:all', ...change });
      });
    },
  };
}

/** @throws {AppError} INVALID for an invalid group expression or time zone */
function checkRoute({ matcher, hours }: Omit<RouteEdit, 'id'>): void {
  compileMatcher(matcher);
  if (hours !== null) requireTimeZone(hours.timeZone);
}

function found(routes: readonly StoredRoute[], id: string): StoredRoute {
  const route = routes.find((one) => one.id === id);
  if (route !== undefined) return route;
  throw new AppError('NOT_FOUND', `Route ${id} not found.`);
}

async function checkChannels(sql: Sql, { steps }: Omit<RouteEdit, 'id'>): Promise<void> {
  const known = new Set((await listChannels(sql)).map(({ id }) => id));
  const strange = steps.flatMap(({ channelIds }) => channelIds).find((id) => !known.has(id));
  if (strange !== undefined) throw new AppError('NOT_FOUND', `Channel ${strange} not found.`);
}

/** The routes with one proposed edit. */
function withRoute(
  routes: readonly StoredRoute[],
  { id = '', ...route }: RouteEdit,
): readonly StoredRoute[] {
  const isKnown = routes.some((one) => one.id === id);
  if (!isKnown) return [...routes, { id, route }];
  return routes.map((one) => (one.id === id ? { id, route } : one));
}

/** Inserts before a catch-all route, which would otherwise shadow the new one. */
function withNew({ id, route }: StoredRoute, routes: readonly StoredRoute[]): readonly string[] {
  const ids = routes.map((one) => one.id);
  const isForAll = ({ matcher, hours }: StoredRoute['route']) =>
    hours === null && isEverything(matcher);
  const isLast = (one: StoredRoute) => isForAll(one.route) && !one.route.goesOn;
  const place = isForAll(route) ? -1 : routes.findIndex(isLast);
  return place < 0 ? [...ids, id] : [...ids.slice(0, place), id, ...ids.slice(place)];
}
