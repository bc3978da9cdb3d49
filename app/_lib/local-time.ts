import { type ReadTime, readTime } from '@/common/base/read-time';
import { localTimeZone } from '@/common/base/time-zone';

/** Formats local time without a zone, for a `datetime-local` input. */
export function localText(atMs: number): string {
  const offsetMs = new Date(atMs).getTimezoneOffset() * 60_000;
  return new Date(atMs - offsetMs).toISOString().slice(0, 19);
}

export function zoneName(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** Reads the value of a `datetime-local` input. */
export function readLocalTime(text: string): ReadTime {
  const { atMs, problem } = readTime(text, localTimeZone(), 'shift');
  return problem === undefined ? { atMs } : { atMs, problem: `Invalid time: ${problem}.` };
}
