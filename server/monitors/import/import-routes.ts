import { isEverything } from '@/common/alerting/alert-matcher';
import { type AlertRoute, alertRoute, routesOrDefault } from '@/common/alerting/alert-route';
import { compileMatcher } from '@/common/alerting/engine/matcher';
import { chunked } from '@/common/base/chunked';
import { listChannels } from '@/server/alerting/channels/channel-store';
import { listRoutes } from '@/server/alerting/route-store';
import type { Sql } from '@/server/db/database';
import { monitorSubject } from '../monitor-problems';
import type { PlannedMonitor } from './plan-export';
import { type ExportedChannel, nameOf } from './tool-export';

interface StoredExport extends Pick<ExportedChannel, 'id' | 'name' | 'isDefault'> {
  readonly channelId: string;
}

interface RoutePlan {
  readonly routes: readonly AlertRoute[];
  /** The number of imported monitors that they add to the channel. */
  readonly routed: number;
  /** The route has no conditions. */
  readonly isForAll: boolean;
}

/** The limits of a route's name and matcher. */
const NAME_LENGTH_MAX = 64;
const CHECKS_MAX = 100;
const ALL_MONITORS = 'monitors.*';

export async function currentRoutes(sql: Sql): Promise<AlertRoute[]> {
  const routes = (await listRoutes(sql)).map(({ route }) => route);
  const channelIds = (await listChannels(sql)).map(({ id }) => id);
  return routesOrDefault(routes, channelIds);
}

/** The routes that each channel lacks, by its ID in the export. */
export function planRoutes(
  channels: readonly StoredExport[],
  planned: readonly PlannedMonitor[],
  current: readonly AlertRoute[],
): Map<number, RoutePlan> {
  const monitors = planned.filter(({ line }) => line.definition !== null);
  const namesOf = ({ id }: StoredExport): string[] =>
    monitors.filter(({ channelIds }) => channelIds.includes(id)).map(({ line }) => line.name);
  // Otherwise the alerts of nodes and of later monitors would notify nobody.
  const [forAll] =
    current.length > 0
      ? []
      : channels.toSorted(
          (one, other) =>
            Number(other.isDefault) - Number(one.isDefault) ||
            namesOf(other).length - namesOf(one).length,
        );
  return new Map(
    channels.map((channel): [number, RoutePlan] => {
      const route = (checks: readonly string[]): AlertRoute => routeTo(channel, checks);
      if (channel === forAll)
        return [channel.id, { routes: [route([])], routed: monitors.length, isForAll: true }];
      const names = namesOf(channel).filter((name) => !isRouted(current, name, channel.channelId));
      const checks =
        channel.isDefault && names.length === monitors.length
          ? [ALL_MONITORS]
          : names.map((name) => `monitors.${name}`);
      // A route without checks would match every alert.
      const routes = names.length === 0 ? [] : chunked(checks, CHECKS_MAX).map(route);
      return [channel.id, { routes, routed: names.length, isForAll: false }];
    }),
  );
}

function routeTo({ name, channelId }: StoredExport, checks: readonly string[]): AlertRoute {
  return alertRoute.parse({
    name: nameOf(name, NAME_LENGTH_MAX),
    matcher: { checks },
    goesOn: true,
    steps: [{ afterMs: 0, channelIds: [channelId] }],
  });
}

function mayMatch({ matcher: { checks } }: AlertRoute, monitor: string): boolean {
  return (
    checks.length === 0 || [`monitors.${monitor}`, ALL_MONITORS].some((one) => checks.includes(one))
  );
}

/** Whether a route always notifies the channel, and no earlier route can end the matching. */
export function isRouted(
  routes: readonly AlertRoute[],
  monitor: string,
  channelId: string,
): boolean {
  for (const { matcher, hours, steps, goesOn } of routes.filter((one) => mayMatch(one, monitor))) {
    const isCertain = hours === null && isEverything({ ...matcher, checks: [] });
    const isNotified = steps.some(
      ({ afterMs, channelIds, rota }) => afterMs === 0 && !rota && channelIds.includes(channelId),
    );
    if (isCertain && isNotified) return true;
    if (!goesOn) return false;
  }
  return false;
}

/** Whether the failure of a monitor reaches a channel, at least during some hours. */
export function notificationTest(routes: readonly AlertRoute[]): (monitor: string) => boolean {
  const compiled = routes.map((route) => ({ ...route, matches: compileMatcher(route.matcher) }));
  return (monitor) => {
    const failure = {
      ...monitorSubject(monitor),
      severity: 'critical',
      sinceMs: 0,
      text: '',
    } as const;
    const decisive = compiled.find(
      ({ matches, steps, goesOn, hours }) =>
        matches(failure, 'critical') && (steps.length > 0 || (!goesOn && hours === null)),
    );
    return decisive !== undefined && decisive.steps.length > 0;
  };
}
