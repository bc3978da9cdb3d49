import type { ChannelRow } from '@/common/alerting/channel';
import { localText, onCallAt } from '@/common/alerting/engine/rota-calendar';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { readTime, readWallTime } from '@/common/base/read-time';
import { isKnownTimeZone } from '@/common/base/time-zone';
import { wallTimeOf } from '@/common/base/zoned-time';
import { channelName, type RouteRota } from './prepare-routes';

/** Values of `datetime-local` inputs. */
export interface TypedPeriod {
  readonly from: string;
  readonly until: string;
}

interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The most common override: from 18:00 until 09:00. */
export function tonight(nowMs: number, timeZone: string): TypedPeriod {
  const todayMs = Math.floor(wallTimeOf(nowMs, timeZone) / DAY_MS) * DAY_MS;
  return { from: inputText(todayMs + 18 * HOUR_MS), until: inputText(todayMs + 33 * HOUR_MS) };
}

/** Choosing another first day moves the end by as many days. */
export function movedPeriod(typed: TypedPeriod, from: string): TypedPeriod {
  const dayOf = (text: string): number => Math.floor(readWallTime(text).atMs / DAY_MS);
  const untilMs = readWallTime(typed.until).atMs + (dayOf(from) - dayOf(typed.from)) * DAY_MS;
  return { from, until: Number.isNaN(untilMs) ? typed.until : inputText(untilMs) };
}

export function periodOf(
  typed: TypedPeriod,
  timeZone: string,
): { readonly period?: Period; readonly errors: Partial<TypedPeriod> } {
  const [from, until] = [readTime(typed.from, timeZone), readTime(typed.until, timeZone)];
  if (from.problem) return { errors: { from: `Invalid time: ${from.problem}.` } };
  if (until.problem) return { errors: { until: `Invalid time: ${until.problem}.` } };
  if (until.atMs <= from.atMs) return { errors: { until: 'Enter a time after the start.' } };
  return { period: { fromMs: from.atMs, untilMs: until.atMs }, errors: {} };
}

/** More than a rota's longest cycle, with all its overrides. */
const TURNS_MAX = 250;

/** `Replaces Ada, Bo.` */
export function replacedText(
  { channelIds, rota }: RouteRota,
  { fromMs, untilMs }: Period,
  channels: readonly ChannelRow[],
): string {
  if (!isKnownTimeZone(rota.timeZone)) return '';
  const names = new Set<string>();
  for (let atMs = fromMs, turn = 0; atMs < untilMs && turn < TURNS_MAX; turn++) {
    const onCall = onCallAt(channelIds, rota, atMs);
    names.add(channelName(onCall.channelId ?? '', channels));
    atMs = onCall.untilMs;
  }
  return `Replaces ${[...names].join(', ')}.`;
}

function inputText(wallMs: number): string {
  return localText(wallMs).replace(' ', 'T');
}
