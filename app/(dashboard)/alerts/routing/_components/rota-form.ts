import type { RouteStep } from '@/common/alerting/alert-route';
import { weekdayOf } from '@/common/alerting/engine/recurrence';
import { fromCurrentTurn, handoverWallMs } from '@/common/alerting/engine/rota-calendar';
import type { RouteEdit } from '@/common/alerting/route-view';
import { DAY_MS } from '@/common/base/duration';
import { isKnownTimeZone } from '@/common/base/time-zone';

/** The form lists the current turn first, so that editing the others never shifts it. */
export interface RotaFields {
  /** 0 for Monday. */
  readonly weekday: number;
  readonly time: string;
  readonly timeZone: string;
  /** When the form was opened. */
  readonly nowMs: number;
  /** The stored step; absent for a new rota. */
  readonly saved?: RouteStep;
}

type EditedStep = Pick<RouteEdit['steps'][number], 'channelIds' | 'rota'>;

export function rotaFieldsOf(
  step: RouteStep,
  nowMs: number,
): { readonly channelIds: readonly string[]; readonly rota?: RotaFields } {
  const { channelIds, rota } = step;
  if (rota === undefined) return { channelIds };
  const { start, timeZone } = rota;
  const weekday = weekdayOf(Math.floor(handoverWallMs(rota, 0) / DAY_MS));
  const current = isKnownTimeZone(timeZone) ? fromCurrentTurn(channelIds, rota, nowMs) : step;
  return {
    channelIds: current.channelIds,
    rota: { weekday, time: start.slice(-5), timeZone, nowMs, saved: step },
  };
}

/** The latest handover; undefined while the time or zone is invalid. */
export function currentStart({ weekday, time, timeZone, nowMs }: RotaFields): string | undefined {
  if (!/^\d\d:\d\d$/.test(time) || !isKnownTimeZone(timeZone.trim())) return undefined;
  // 1 January 2024 was a Monday.
  const rota = { start: `2024-01-0${weekday + 1} ${time}`, timeZone: timeZone.trim() };
  return fromCurrentTurn([], rota, nowMs).start;
}

/** An unchanged rota is sent as stored, so that it still equals its configuration file. */
export function rotaStepOf(channelIds: readonly string[], fields: RotaFields): EditedStep {
  const { saved, nowMs } = fields;
  const timeZone = fields.timeZone.trim();
  const start = currentStart(fields) ?? '';
  const edited = { channelIds: [...channelIds], rota: { start, timeZone } };
  if (saved?.rota === undefined) return { ...edited, rota: { ...edited.rota, overrides: [] } };
  if (start === '' || saved.rota.timeZone !== timeZone) return edited;
  const current = fromCurrentTurn(saved.channelIds, saved.rota, nowMs);
  const isSame = current.start === start && current.channelIds.join() === channelIds.join();
  return isSame
    ? { channelIds: saved.channelIds, rota: { start: saved.rota.start, timeZone } }
    : edited;
}
