import { isEverything } from '@/common/alerting/alert-matcher';
import { type AlertRoute, channelsOf } from '@/common/alerting/alert-route';
import { shadowWarnings } from '@/common/alerting/engine/shadowed-routes';
import { type RouteEdit, routeEdit } from '@/common/alerting/route-view';
import { nearest } from '@/common/base/nearest';
import { timeZoneWarnings } from '@/common/base/time-zone';
import { wallTimeOf } from '@/common/base/zoned-time';
import { listChannels, type StoredChannel } from '@/server/alerting/channels/channel-store';
import { completedSteps, rotaWarnings } from '@/server/alerting/rota-edits';
import { createRouteService } from '@/server/alerting/route-service';
import { listRoutes, type StoredRoute } from '@/server/alerting/route-store';
import type { Sql } from '@/server/db/database';
import type { FleetNames } from '@/server/monitoring/fleet-name-queries';
import { type ApplyContext, entriesOf, type Located, locating } from './apply-context';
import { invalidAt } from './config-file';
import { durationText, type RouteEntry } from './config-schema';
import { exportMatch, matcherOf } from './match-config';
import { exportRota, rotaOf } from './rota-config';

export async function exportRoutes(sql: Sql, fleet: FleetNames, nowMs: number): Promise<object[]> {
  const channels = await listChannels(sql);
  return Promise.all(
    (await listRoutes(sql)).map(({ route }) => exported(route, channels, fleet, nowMs)),
  );
}

async function exported(
  route: AlertRoute,
  channels: readonly StoredChannel[],
  fleet: FleetNames,
  nowMs: number,
): Promise<object> {
  const { hours } = route;
  const nameOf = namesIn(channels);
  return {
    name: route.name,
    match: await exportMatch(fleet, route.matcher),
    ...(hours && {
      hours: {
        weekdays: hours.weekdays,
        from: hours.from,
        until: hours.until,
        timezone: hours.timeZone,
      },
    }),
    steps: route.steps.map(({ afterMs, channelIds, rota }) => ({
      after: durationText(afterMs),
      channels: channelIds.map(nameOf),
      ...(rota && { rota: exportRota(rota, nameOf, nowMs) }),
    })),
    continue: route.goesOn,
    group_wait: durationText(route.gatherMs),
    group_interval: durationText(route.intervalMs),
    repeat_interval: durationText(route.repeatMs),
  };
}

function namesIn(channels: readonly StoredChannel[]): (id: string) => string {
  return (id) => channels.find((one) => one.id === id)?.name ?? id;
}

export async function applyRoutes(context: ApplyContext): Promise<void> {
  const { database, files, fleet, changes, by } = context;
  const entries = entriesOf(files, 'routes');
  if (entries === undefined) return;
  const service = createRouteService(context);
  const channels = await listChannels(database);
  const routes = await listRoutes(database);
  const ids: string[] = [];
  const nowMs = context.clock.wallMs();
  for (const located of entries) {
    const edit = await routeOf(context, located, channels, routes);
    const { name } = edit;
    // Routes with the same name are paired in order.
    const stored = routes.find((one) => one.route.name === name && !ids.includes(one.id));
    const route = { ...edit, steps: completedSteps(edit.steps, stored?.route, nowMs) };
    changes.warn(located.at('steps'), rotaWarnings(stored?.route, route, namesIn(channels), nowMs));
    const before = stored && (await exported(stored.route, channels, fleet, nowMs));
    const isChanged = changes.needsSave(
      { kind: 'route', name },
      before,
      await exported(route, channels, fleet, nowMs),
    );
    const { id } =
      stored && !isChanged
        ? stored
        : await locating(located.at(), () => service.save({ ...edit, id: stored?.id }, by));
    ids.push(id);
    context.changes.warn(located.at('hours', 'timezone'), timeZoneWarnings(route.hours?.timeZone));
    for (const { rota } of route.steps)
      changes.warn(located.at('steps'), timeZoneWarnings(rota?.timeZone));
  }
  for (const { id, route } of routes.filter((one) => !ids.includes(one.id))) {
    if (changes.needsDelete({ kind: 'route', name: route.name })) await service.remove(id, by);
  }
  await applyOrder(context, ids);
}

/** The listed routes follow the files' order, and the others keep their positions. */
async function applyOrder(context: ApplyContext, ids: readonly string[]): Promise<void> {
  const routes = await listRoutes(context.database);
  const listed = ids.flatMap((id) => routes.filter((one) => one.id === id));
  const ordered = routes.flatMap((one) => (ids.includes(one.id) ? listed.splice(0, 1) : one));
  if (ordered.every((one, index) => one === routes[index])) return;
  const namesOf = (all: readonly StoredRoute[]): object => ({
    routes: all.map(({ route }) => route.name),
  });
  context.changes.needsSave({ kind: 'route order', name: '' }, namesOf(routes), namesOf(ordered));
  await createRouteService(context).order(
    ordered.map(({ id }) => id),
    context.by,
  );
}

async function routeOf(
  context: ApplyContext,
  located: Located<RouteEntry>,
  channels: readonly StoredChannel[],
  routes: readonly StoredRoute[],
): Promise<RouteEdit> {
  const { entry, at } = located;
  const { timezone: timeZone = 'UTC', ...hours } = entry.hours ?? {};
  await locating(at('hours', 'timezone'), () => wallTimeOf(0, timeZone));
  const idOf = (name: string, position: string): string => {
    const channel = channels.find((one) => one.name === name);
    if (channel !== undefined) return channel.id;
    const near = nearest(
      name,
      channels.map((one) => one.name),
    );
    throw invalidAt(
      position,
      `Channel “${name}” not found${near === undefined ? '.' : `; did you mean “${near}”?`}`,
    );
  };
  const steps = [];
  for (const [index, step] of entry.steps.entries()) {
    const rotaAt = (...keys: PropertyKey[]): string => at('steps', index, 'rota', ...keys);
    steps.push({
      afterMs: step.after,
      channelIds: step.channels.map((name) => idOf(name, at('steps', index, 'channels'))),
      rota: step.rota === undefined ? null : await rotaOf(context, step.rota, rotaAt, idOf),
    });
  }
  return routeEdit.parse({
    name: entry.name,
    matcher: await matcherOf(
      context,
      located,
      routes.map(({ route }) => route.matcher),
    ),
    hours: entry.hours && { ...hours, timeZone },
    steps,
    goesOn: entry.continue,
    gatherMs: entry.group_wait,
    intervalMs: entry.group_interval,
    repeatMs: entry.repeat_interval,
  });
}

/** Valid routing that loses notifications. */
export async function routingWarnings(sql: Sql, nowMs: number): Promise<string[]> {
  const routes = (await listRoutes(sql)).map(({ route }) => route);
  if (routes.length === 0) return [];
  const catchAll = routes.filter(({ matcher, hours }) => hours === null && isEverything(matcher));
  const used = new Set(
    routes.flatMap(({ steps }) => steps.flatMap((step) => channelsOf(step, nowMs))),
  );
  const unused = (await listChannels(sql)).filter(({ id, isOn }) => isOn && !used.has(id));
  return [
    ...(catchAll.length === 0
      ? ['There is no catch-all route. An alert that matches no route notifies nobody.']
      : []),
    ...shadowWarnings(routes, nowMs).filter((warning) => warning !== undefined),
    ...unused.map(({ name }) => `No route uses the channel “${name}”, so it receives nothing.`),
  ];
}
