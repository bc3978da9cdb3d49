import { z } from 'zod';
import { HOUR_MS } from '@/common/base/duration';

const loggedError = z.object({
  text: z.string(),
  lastMs: z.number(),
  /** The time between the last two runs that found it. */
  gapMs: z.number(),
  /** The object's version when the error began. */
  version: z.string().optional(),
  isActive: z.boolean(),
});

/** By the object that they name, such as a table. */
export const loggedErrors = z.record(z.string(), loggedError);
export type LoggedErrors = z.output<typeof loggedErrors>;

export const LOGGED_ERRORS_MAX = 50;
const SILENCE_MS_MIN = 110_000;
/** An error that only a nightly backup causes must stay open. */
const KEPT_MS = 25 * HOUR_MS;

/**
 * A log reports no repairs. An error ends when it has outlived its own interval and its object
 * has changed, or else after a day.
 * @param found the texts of the errors since the last run
 * @param versionOf changes with a repair; `undefined` if a repair cannot be seen
 */
export function trackErrors(
  before: LoggedErrors | undefined,
  found: ReadonlyMap<string, string>,
  nowMs: number,
  versionOf: (name: string) => string | undefined = () => undefined,
): LoggedErrors {
  const errors = new Map(Object.entries(before ?? {}));
  for (const [name, text] of found) {
    const known = errors.get(name);
    const version = known?.isActive ? known.version : versionOf(name);
    const gapMs = nowMs - (known?.lastMs ?? nowMs);
    errors.set(name, { text, lastMs: nowMs, gapMs, version, isActive: true });
  }
  for (const [name, error] of errors) {
    const silenceMs = nowMs - error.lastMs;
    const isSilent = silenceMs > Math.max(SILENCE_MS_MIN, 2.5 * error.gapMs);
    if (silenceMs > KEPT_MS) errors.delete(name);
    else if (isSilent && (error.version === undefined || error.version !== versionOf(name)))
      errors.set(name, { ...error, isActive: false });
  }
  const activeFirst = [...errors].sort(([, a], [, b]) => Number(b.isActive) - Number(a.isActive));
  return Object.fromEntries(activeFirst.slice(0, LOGGED_ERRORS_MAX));
}

export function activeErrors(errors: LoggedErrors = {}): { name: string; text: string }[] {
  return Object.entries(errors).flatMap(([name, { isActive, text }]) =>
    isActive ? { name, text } : [],
  );
}
