import type { ChannelRow } from '@/common/alerting/channel';
import type { RouteAnswer, RouteRow } from '@/common/alerting/route-view';
import { formatPlural, formatSeconds } from '@/common/base/format';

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
  const nameOf = (id: string) => {
    const channel = channels.find((one) => one.id === id);
    if (channel === undefined) return 'deleted channel';
    return channel.isOn ? channel.name : `${channel.name} (disabled)`;
  };
  return steps.map(({ afterMs, channelIds }) => ({
    when: whenText(afterMs),
    channels: channelIds.map(nameOf).join(', '),
  }));
}

export function whenText(afterMs: number): string {
  if (afterMs === 0) return 'immediately';
  return `after ${formatSeconds(afterMs / 1_000)}, if unacknowledged`;
}

/** Formats the number of current matching problems. */
export function matchingText(matching: number): string {
  return matching === 0
    ? 'no current problems match'
    : `${formatPlural(matching, 'problem')} currently ${matching === 1 ? 'matches' : 'match'}`;
}

/** Explains why a route does or does not match an alert. */
export function routeMatchText({ name, takes, misses }: RouteAnswer['routes'][number]): string {
  if (misses !== null) return `“${name}” does not match: limited to ${misses}`;
  return `“${name}” matches: ${takes.length === 0 ? 'applies to all alerts' : `applies to ${takes.join('; ')}`}`;
}
