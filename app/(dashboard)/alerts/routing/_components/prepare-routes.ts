import type { ChannelRow } from '@/common/alerting/channel';
import { handoverWallMs } from '@/common/alerting/engine/rota-calendar';
import type { Rota } from '@/common/alerting/rota';
import type { RouteAnswer, RouteRow } from '@/common/alerting/route-view';
import { formatPlural, formatSeconds } from '@/common/base/format';
import { momentText } from '../../_components/span-text';

/** Moves the item at `from` to `to`. */
export function movedTo<T>(all: readonly T[], from: number, to: number): readonly T[] {
  const moved = all.slice(from, from + 1);
  const others = all.filter((_, index) => index !== from);
  return [...others.slice(0, to), ...moved, ...others.slice(to)];
}

export interface StepText {
  /** Describes a step's delay. */
  readonly when: string;
  readonly channels: string;
}

/** A route's channels for each step. */
export function stepText(
  { steps }: Pick<RouteRow, 'steps'>,
  channels: readonly Pick<ChannelRow, 'id' | 'name' | 'isOn'>[],
): readonly StepText[] {
  return steps.map(({ afterMs, channelIds }) => ({
    when: whenText(afterMs),
    channels: channelIds.map((id) => channelName(id, channels)).join(', '),
  }));
}

export function channelName(
  id: string,
  channels: readonly Pick<ChannelRow, 'id' | 'name' | 'isOn'>[],
): string {
  const channel = channels.find((one) => one.id === id);
  if (channel === undefined) return 'deleted channel';
  return channel.isOn ? channel.name : `${channel.name} (disabled)`;
}

/** `Handover: Mon 09:00 in Europe/Paris` */
export function handoverText(rota: Rota): string {
  const weekday = momentText(handoverWallMs(rota, 0), 'UTC').slice(0, 3);
  return `Handover: ${weekday} ${rota.start.slice(-5)} in ${rota.timeZone}`;
}

/** A rota, and where it is. */
export interface RouteRota {
  readonly key: string;
  readonly label: string;
  readonly route: RouteRow;
  readonly step: number;
  readonly channelIds: readonly string[];
  readonly rota: Rota;
}

export function rotasOf(routes: readonly RouteRow[]): readonly RouteRota[] {
  return routes.flatMap((route) =>
    route.steps.flatMap(({ afterMs, channelIds, rota }, step) => {
      const label = `${route.name}, step ${step + 1}: ${whenText(afterMs)}`;
      return rota === undefined
        ? []
        : { key: `${route.id} ${step}`, label, route, step, channelIds, rota };
    }),
  );
}

export function whenText(afterMs: number): string {
  if (afterMs === 0) return 'immediately';
  return `after ${formatSeconds(afterMs / 1_000)}, if unacknowledged`;
}

/** How many current problems reach a route. */
export function matchingText(matching: number, isActive = true): string {
  if (!isActive) return 'outside its active hours now';
  return matching === 0
    ? 'no current problems use this route'
    : `${formatPlural(matching, 'current problem')} ${matching === 1 ? 'uses' : 'use'} this route`;
}

/** Explains why a route does or does not match an alert. */
export function routeMatchText({ name, takes, misses }: RouteAnswer['routes'][number]): string {
  if (misses !== null) return `“${name}” does not match: limited to ${misses}`;
  return `“${name}” matches: ${takes.length === 0 ? 'applies to all alerts' : `applies to ${takes.join('; ')}`}`;
}
