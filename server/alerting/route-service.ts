import { randomUUID } from 'node:crypto';
import { type AlertMatcher, isEverything } from '@/common/alerting/alert-matcher';
import { type AlertRoute, channelsOf } from '@/common/alerting/alert-route';
import { compileMatcher } from '@/common/alerting/engine/matcher';
import { audienceOf } from '@/common/alerting/engine/preview';
import { Routing } from '@/common/alerting/engine/routing';
import { shadowWarnings } from '@/common/alerting/engine/shadowed-routes';
import { OVERRIDES_MAX, type RotaOverride, requirePeriod } from '@/common/alerting/rota';
import type {
  OverrideEdit,
  RouteAnswer,
  RouteCheck,
  RouteEdit,
  RouteRequest,
  RouteRow,
  RouteStatus,
  RouteWeek,
  WeekRequest,
} from '@/common/alerting/route-view';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { requireTimeZone, timeZoneWarnings } from '@/common/base/time-zone';
import type { Sql, Transactional } from '@/server/db/database';
import { FleetNames } from '@/server/monitoring/fleet-name-queries';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { readAlertSettings, routeSettings } from './alert-settings-store';
import { listChannels } from './channels/channel-store';
import { findHistoricalIncident } from './incidents/historical-incident-queries';
import { findOpenConditions } from './open-condition-queries';
import { completedSteps, isSameOverride, recent, rotaWarnings } from './rota-edits';
import {
  listRoutes,
  lockRoutes,
  orderRoutes,
  removeRoute,
  type StoredRoute,
  saveRoute,
} from './route-store';
import { readRouteWeek } from './route-week';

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
      const routes = await listRoutes(database);
      const counts = await countMatching(
        database,
        await routingOf(database, routes, clock.wallMs()),
      );
      return routes.map(({ id, route }) => ({ ...route, id, matching: counts.get(route) ?? 0 }));
    },

    async status(): Promise<readonly RouteStatus[]> {
      const [routes, nowMs] = [await listRoutes(database), clock.wallMs()];
      const routing = await routingOf(database, routes, nowMs);
      const warnings = shadowWarnings(
        routes.map(({ route }) => route),
        nowMs,
      );
      return routes.map(({ id, route }, place) => ({
        id,
        isActive: routing.isActive(route),
        shadowed: warnings[place] ?? null,
        onCall: routing
          .stepsOf(route)
          .map(({ duty, channelIds }) => (duty && channelIds[0]) ?? null),
      }));
    },

    /** @throws {AppError} INVALID as `checkRoute` */
    async check(edit: RouteEdit): Promise<RouteCheck> {
      checkRoute(edit);
      const [stored, nowMs] = [await listRoutes(database), clock.wallMs()];
      const { route, routes } = withEdit(stored, edit, nowMs);
      const routing = await routingOf(database, routes, nowMs);
      return {
        matching: (await countMatching(database, routing)).get(route) ?? 0,
        isActive: routing.isActive(route),
        warnings: await editWarnings(database, stored, edit, nowMs),
      };
    },

    week: (request: WeekRequest): Promise<RouteWeek> =>
      readRouteWeek(database, request, clock.wallMs()),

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
        route === undefined ? routes : withEdit(routes, route, clock.wallMs()).routes,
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

    prepend: (routes: readonly AlertRoute[], by: Actor): Promise<void> =>
      prependRoutes(deps, routes, by),

    ...routeChanges(deps),
    ...overrideChanges(deps),
  };
}

async function changeRoutes<Result>(
  { database, bus }: RouteServiceDeps,
  change: (sql: Sql, routes: readonly StoredRoute[]) => Promise<Result>,
): Promise<Result> {
  const result = await database.transaction(async (sql) => {
    await lockRoutes(sql);
    return change(sql, await listRoutes(sql));
  });
  bus.publish({ kind: 'alerts', what: 'settings', id: '' });
  return result;
}

/**
 * Adds generated routes before all others, without the warnings that make `save` slow.
 * @throws {AppError} CONFLICT at the limit
 */
async function prependRoutes(
  deps: RouteServiceDeps,
  routes: readonly AlertRoute[],
  by: Actor,
): Promise<void> {
  await changeRoutes(deps, async (sql, stored) => {
    if (stored.length + routes.length > ROUTES_MAX)
      throw new AppError('CONFLICT', `Limit of ${ROUTES_MAX} routes reached.`);
    const added = routes.map((route) => ({ id: randomUUID(), route }));
    for (const { id, route } of added) {
      await saveRoute(sql, { id, route });
      const target = { target: `route:${id}`, targetName: route.name };
      await deps.audit.record(sql, { by, action: 'route.save', ...target, after: route });
    }
    await orderRoutes(
      sql,
      [...added, ...stored].map(({ id }) => id),
    );
  });
}

function routeChanges(deps: RouteServiceDeps) {
  const { database, audit, clock } = deps;
  return {
    /** @throws {AppError} NOT_FOUND for an unknown route or channel; INVALID as `checkRoute` */
    async save(
      { id, ...given }: RouteEdit,
      by: Actor,
    ): Promise<{ readonly id: string; readonly warnings: readonly string[] }> {
      const fleet = new FleetNames(database);
      const edit = {
        ...given,
        id: id ?? randomUUID(),
        matcher: await fleet.resolve(given.matcher),
      };
      checkRoute(edit);
      const nowMs = clock.wallMs();
      const warnings = await changeRoutes(deps, async (sql, stored) => {
        const before = id === undefined ? undefined : found(stored, id).route;
        if (stored.length >= ROUTES_MAX && before === undefined) {
          throw new AppError('CONFLICT', `Limit of ${ROUTES_MAX} routes reached.`);
        }
        const { route, routes } = withEdit(stored, edit, nowMs);
        await checkChannels(sql, route, nowMs);
        await saveRoute(sql, { id: edit.id, route });
        if (before === undefined)
          await orderRoutes(
            sql,
            routes.map((one) => one.id),
          );
        const target = { target: `route:${edit.id}`, targetName: route.name };
        await audit.record(sql, { by, action: 'route.save', ...target, before, after: route });
        return editWarnings(sql, stored, edit, nowMs);
      });
      return { id: edit.id, warnings: [...(await fleet.unmatched(edit.matcher)), ...warnings] };
    },

    /** @throws {AppError} NOT_FOUND */
    async remove(id: string, by: Actor): Promise<void> {
      await changeRoutes(deps, async (sql, routes) => {
        const { route } = found(routes, id);
        await removeRoute(sql, id);
        const target = { target: `route:${id}`, targetName: route.name };
        await audit.record(sql, { by, action: 'route.remove', ...target, before: route });
      });
    },

    /** @throws {AppError} CONFLICT unless `ids` lists all routes */
    async order(ids: readonly string[], by: Actor): Promise<void> {
      await changeRoutes(deps, async (sql, routes) => {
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

function overrideChanges(deps: RouteServiceDeps) {
  const { audit, clock } = deps;
  const change = (
    { routeId, step, ...override }: OverrideEdit,
    by: Actor,
    revised: (
      others: readonly RotaOverride[],
      override: RotaOverride,
      wasListed: boolean,
    ) => RotaOverride[],
  ) =>
    changeRoutes(deps, async (sql, routes) => {
      const before = found(routes, routeId).route;
      const { place, rota } = rotaOf(before, step);
      const others = rota.overrides.filter((one) => !isSameOverride(one, override));
      const wasListed = others.length < rota.overrides.length;
      const overrides = revised(recent(others, clock.wallMs()), override, wasListed);
      const steps = before.steps.map((one, at) =>
        at === place ? { ...one, rota: { ...rota, overrides } } : one,
      );
      const route = { ...before, steps };
      await checkChannels(sql, route, clock.wallMs());
      await saveRoute(sql, { id: routeId, route });
      const target = { target: `route:${routeId}`, targetName: route.name };
      await audit.record(sql, { by, action: 'route.override', ...target, before, after: route });
    });

  return {
    /** @throws {AppError} NOT_FOUND for an unknown route or channel; INVALID; CONFLICT at the limit */
    addOverride: (edit: OverrideEdit, by: Actor): Promise<void> =>
      change(edit, by, (others, override) => {
        requirePeriod(override);
        if (override.untilMs <= clock.wallMs())
          throw new AppError('INVALID', 'The override has already ended. Check its dates.');
        if (others.length < OVERRIDES_MAX) return [...others, override];
        throw new AppError('CONFLICT', `Limit of ${OVERRIDES_MAX} overrides per rota reached.`);
      }),

    /** @throws {AppError} NOT_FOUND */
    removeOverride: (edit: OverrideEdit, by: Actor): Promise<void> =>
      change(edit, by, (others, _, wasListed) => {
        if (wasListed) return [...others];
        throw new AppError('NOT_FOUND', 'Override not found. It may have been removed already.');
      }),
  };
}

function rotaOf({ name, steps }: AlertRoute, wanted: number | undefined) {
  const all = steps.flatMap(({ rota }, place) => (rota === undefined ? [] : { place, rota }));
  const [only, other] = all.filter(({ place }) => wanted === undefined || place === wanted);
  if (only !== undefined && other === undefined) return only;
  const places = all.map(({ place }) => place).join(' or ');
  const problem = all.length === 0 ? 'has no rota' : `needs the step of a rota: ${places}`;
  throw new AppError('INVALID', `Route “${name}” ${problem}.`);
}

/** @throws {AppError} INVALID for an invalid group expression, time zone or override */
function checkRoute({ matcher, hours, steps }: RouteEdit): void {
  compileMatcher(matcher);
  if (hours !== null) requireTimeZone(hours.timeZone);
  for (const { rota } of steps) {
    if (rota) requireTimeZone(rota.timeZone);
    rota?.overrides?.forEach(requirePeriod);
  }
}

function found(routes: readonly StoredRoute[], id: string): StoredRoute {
  const route = routes.find((one) => one.id === id);
  if (route !== undefined) return route;
  throw new AppError('NOT_FOUND', `Route ${id} not found.`);
}

async function checkChannels(sql: Sql, { steps }: AlertRoute, nowMs: number): Promise<void> {
  const known = new Set((await listChannels(sql)).map(({ id }) => id));
  const strange = steps.flatMap((step) => channelsOf(step, nowMs)).find((id) => !known.has(id));
  if (strange !== undefined) throw new AppError('NOT_FOUND', `Channel ${strange} not found.`);
}

/** The engine's router for these routes, at a time. */
async function routingOf(
  sql: Sql,
  routes: readonly StoredRoute[],
  nowMs: number,
): Promise<Routing> {
  const routing = new Routing(routeSettings(routes, await listChannels(sql)));
  routing.refresh(nowMs);
  return routing;
}

/** How many current problems reach each route. */
async function countMatching(sql: Sql, routing: Routing): Promise<ReadonlyMap<AlertRoute, number>> {
  const counts = new Map<AlertRoute, number>();
  for (const condition of await findOpenConditions(sql)) {
    for (const route of routing.routesOf(condition, condition.severity))
      counts.set(route, (counts.get(route) ?? 0) + 1);
  }
  return counts;
}

/** Whether the edited route is shadowed or newly shadows others, its doubtful zones, and rota changes. */
async function editWarnings(
  sql: Sql,
  stored: readonly StoredRoute[],
  edit: RouteEdit,
  nowMs: number,
): Promise<string[]> {
  const { route, routes, before } = withEdit(stored, edit, nowMs);
  const [old = [], fresh = []] = [stored, routes].map((all) =>
    shadowWarnings(
      all.map((one) => one.route),
      nowMs,
    ),
  );
  const wasShadowed = new Set(stored.filter((_, place) => old[place] !== undefined));
  const shadows = routes.flatMap((one, place) =>
    wasShadowed.has(one) ? [] : (fresh[place] ?? []),
  );
  const names = new Map((await listChannels(sql)).map(({ id, name }) => [id, name]));
  const zones = new Set([route.hours?.timeZone, ...route.steps.map(({ rota }) => rota?.timeZone)]);
  return [
    ...shadows,
    ...[...zones].flatMap(timeZoneWarnings),
    ...rotaWarnings(before, route, (id) => names.get(id) ?? id, nowMs),
  ];
}

/** The route that an edit produces, and all routes as they would be saved. */
function withEdit(stored: readonly StoredRoute[], { id = '', ...edit }: RouteEdit, nowMs: number) {
  const before = stored.find((one) => one.id === id)?.route;
  const route: AlertRoute = { ...edit, steps: completedSteps(edit.steps, before, nowMs) };
  const routes =
    before === undefined
      ? withNew({ id, route }, stored)
      : stored.map((one) => (one.id === id ? { id, route } : one));
  return { before, route, routes };
}

/** Inserts before a catch-all route, which would otherwise shadow the new one. */
function withNew(added: StoredRoute, routes: readonly StoredRoute[]): readonly StoredRoute[] {
  const isForAll = ({ matcher, hours }: StoredRoute['route']) =>
    hours === null && isEverything(matcher);
  const isLast = (one: StoredRoute) => isForAll(one.route) && !one.route.goesOn;
  const place = isForAll(added.route) ? -1 : routes.findIndex(isLast);
  return routes.toSpliced(place < 0 ? routes.length : place, 0, added);
}
