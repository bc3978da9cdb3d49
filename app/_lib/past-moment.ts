import { WALL_MS_MAX } from '@/common/base/moment';

type Param = string | readonly string[] | undefined;

/**
 * The moment that an address asks for.
 * @param text milliseconds since the epoch, or what `Date.parse` reads: `2026-03-01T12:00Z`
 * @returns `undefined` for now: where none is given, it makes no sense, or is still to come
 */
export function pastMoment(text: Param, nowMs: number): number | undefined {
  if (typeof text !== 'string' || text === '') return undefined;
  const atMs = /^\d{1,15}$/.test(text) ? Number(text) : Date.parse(text);
  return atMs >= 0 && atMs <= Math.min(nowMs, WALL_MS_MAX) ? atMs : undefined;
}
