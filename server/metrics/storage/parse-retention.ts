import { parseDuration } from '@/common/base/duration';
import type { RetentionLimit } from './retention';

const UNITS: Readonly<Record<string, number>> = { MB: 1e6, GB: 1e9, TB: 1e12 };
const HOUR_MS = 3_600_000;

/** @param text such as `30d` or `30d 20GB` @returns `undefined` for anything else, and for less than an hour */
export function parseRetention(text: string): RetentionLimit | undefined {
  const [, age = '', size, unit = ''] =
    /^(\S+)(?:\s+(\d+(?:\.\d+)?)\s?([MGT]B))?$/.exec(text.trim()) ?? [];
  const ageMsMax = parseDuration(age) ?? 0;
  if (ageMsMax < HOUR_MS) return undefined;
  return size === undefined
    ? { ageMsMax }
    : { ageMsMax, sizeBytesMax: Number(size) * (UNITS[unit] ?? 1) };
}

/** @param text such as `20GB` @returns bytes, or `undefined` for anything else */
export function parseSize(text: string): number | undefined {
  const [, size, unit = ''] = /^(\d+(?:\.\d+)?)\s?([MGT]B)$/.exec(text.trim()) ?? [];
  return size === undefined ? undefined : Number(size) * (UNITS[unit] ?? 1);
}
