import { z } from 'zod';
import { HOUR_MS } from '@/common/base/duration';

const loggedError = z.object({
  text: z.string(),
  lastMs: z.number(),
  /** The runs since the last one that found it. */
  quietRuns: z.number().default(0),
  /** It has stopped recurring, which does not show a repair. */
  isSilent: z.boolean().default(false),
  /** No repair has been observed. */
  isActive: z.boolean(),
  repairedMs: z.number().optional(),
});

/** By the object that they name, such as a table. */
export const loggedErrors = z.record(z.string(), loggedError);
type LoggedError = z.output<typeof loggedError>;
export type LoggedErrors = z.output<typeof loggedErrors>;

export const LOGGED_ERRORS_MAX = 50;
const SILENCE_MS_MIN = 110_000;
/** A check must see an error even if the agent or the server stops right after it. */
const QUIET_RUNS_MIN = 2;
const REPAIRED_KEPT_MS = 25 * HOUR_MS;

/**
 * A log reports no repairs, so an error stays active until one is observed. Checks skip a silent
 * error, which keeps its alert open and lets an operator forget it until it recurs.
 * @param found the texts of the errors since the last run
 */
export function trackErrors(
  before: LoggedErrors | undefined,
  found: ReadonlyMap<string, string>,
  nowMs: number,
  isRepaired: (name: string, error: LoggedError) => boolean,
): LoggedErrors {
  const errors = new Map<string, LoggedError>();
  for (const [name, error] of Object.entries(before ?? {})) {
    const quietRuns = Math.min(QUIET_RUNS_MIN, error.quietRuns + 1);
    const isSilent = quietRuns === QUIET_RUNS_MIN && nowMs - error.lastMs > SILENCE_MS_MIN;
    if (error.isActive && isSilent && isRepaired(name, error))
      errors.set(name, { ...error, repairedMs: nowMs, isActive: false });
    else if (error.isActive || nowMs - (error.repairedMs ?? 0) < REPAIRED_KEPT_MS)
      errors.set(name, { ...error, quietRuns, isSilent });
  }
  for (const [name, text] of found) {
    errors.set(name, { text, lastMs: nowMs, quietRuns: 0, isSilent: false, isActive: true });
  }
  const rank = ({ isActive, isSilent }: LoggedError): number => (isActive ? Number(isSilent) : 2);
  const ranked = [...errors].sort(([, a], [, b]) => rank(a) - rank(b));
  return Object.fromEntries(ranked.slice(0, LOGGED_ERRORS_MAX));
}

export function activeErrors(
  errors: LoggedErrors = {},
): { name: string; text: string; silent: boolean }[] {
  return Object.entries(errors).flatMap(([name, { isActive, isSilent, text }]) =>
    isActive ? { name, text, silent: isSilent } : [],
  );
}
