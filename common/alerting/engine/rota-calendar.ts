import { DAY_MS } from '@/common/base/duration';
import { momentOf, wallTimeOf } from '@/common/base/zoned-time';
import type { Rota } from '../rota';

export const WEEK_MS = 7 * DAY_MS;

/** `cover`: the scheduled channel is disabled or missing, so the next in the order is notified. */
export type Duty = 'turn' | 'override' | 'cover';

export interface OnCall {
  /** Undefined if no channel of the rota is available. */
  readonly channelId: string | undefined;
  readonly duty: Duty;
  /** The next handover, or the next start or end of an override. */
  readonly untilMs: number;
}

type Handovers = Pick<Rota, 'start' | 'timeZone'>;

/**
 * Who is on call at a time.
 * @throws {AppError} INVALID for an unknown time zone
 */
export function onCallAt(
  channelIds: readonly string[],
  rota: Rota,
  nowMs: number,
  isAvailable: (channelId: string) => boolean = () => true,
): OnCall {
  const week = weekAt(rota, nowMs);
  const overrides = rota.overrides
    .filter(({ fromMs, untilMs }) => fromMs <= nowMs && nowMs < untilMs)
    .map(({ channelId }) => channelId)
    .reverse();
  const candidates = [...overrides, ...rotated(channelIds, week)];
  const place = candidates.findIndex(isAvailable);
  const edges = rota.overrides.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]);
  const scheduled = overrides.length > 0 ? 'override' : 'turn';
  return {
    channelId: candidates[place],
    duty: place === 0 ? scheduled : 'cover',
    untilMs: Math.min(handoverMs(rota, week + 1), ...edges.filter((atMs) => atMs > nowMs)),
  };
}

/** The same rota, written so that the channel whose turn it is comes first. */
export function fromCurrentTurn(
  channelIds: readonly string[],
  rota: Handovers,
  nowMs: number,
): { readonly channelIds: string[]; readonly start: string } {
  const week = weekAt(rota, nowMs);
  return { channelIds: rotated(channelIds, week), start: localText(handoverWallMs(rota, week)) };
}

/** `2027-01-04 09:00` for a wall time. */
export function localText(wallMs: number): string {
  return new Date(wallMs).toISOString().slice(0, 16).replace('T', ' ');
}

/** The wall time of a handover, counted in weeks from the start. */
export function handoverWallMs({ start }: Pick<Rota, 'start'>, week: number): number {
  return Date.parse(`${start.replace(' ', 'T')}Z`) + week * WEEK_MS;
}

function handoverMs(rota: Handovers, week: number): number {
  return momentOf(handoverWallMs(rota, week), rota.timeZone);
}

/** Negative before the start. */
function weekAt(rota: Handovers, nowMs: number): number {
  const week = Math.floor((wallTimeOf(nowMs, rota.timeZone) - handoverWallMs(rota, 0)) / WEEK_MS);
  // Around a clock change, the wall time can be on the other side of a handover than the instant.
  if (nowMs < handoverMs(rota, week)) return week - 1;
  return nowMs < handoverMs(rota, week + 1) ? week : week + 1;
}

function rotated(channelIds: readonly string[], week: number): string[] {
  const place = week % channelIds.length;
  return [...channelIds.slice(place), ...channelIds.slice(0, place)];
}
