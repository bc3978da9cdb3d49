import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { moment } from '@/common/base/moment';
import { readTime, readWallTime } from '@/common/base/read-time';
import { localText } from './engine/rota-calendar';

export const OVERRIDES_MAX = 100;

const START_FORM = 'expected a local date and time such as 2027-01-04 09:00, without an offset';

export const rotaOverride = z.strictObject({
  fromMs: moment,
  /** Exclusive. */
  untilMs: moment,
  /** Any channel, also one that is not in the rota. */
  channelId: z.string().min(1).max(64),
});

export type RotaOverride = z.infer<typeof rotaOverride>;

/** Makes a step notify one of its channels at a time, for a week each, in their order. */
export const rota = z.strictObject({
  /** A handover to the first channel. It sets the weekday and time of all earlier and later ones. */
  start: z
    .string()
    .refine((text) => normalStart(text) === text, START_FORM)
    .describe('A handover to the first channel, in local time, such as 2027-01-04 09:00.'),
  timeZone: z.string().trim().min(1).max(64),
  /** Where they overlap, the later one in the list applies. */
  overrides: z
    .array(rotaOverride)
    .max(OVERRIDES_MAX, `expected at most ${OVERRIDES_MAX} overrides`),
});

export type Rota = z.infer<typeof rota>;

/** A rota's start as typed in a file. */
export const typedStart = z.string({ error: START_FORM }).transform((text, context) => {
  const start = normalStart(text);
  if (start === undefined)
    context.addIssue({ code: 'custom', message: readWallTime(text).problem ?? START_FORM });
  return start ?? text;
});

function normalStart(text: string): string | undefined {
  const { atMs, problem, zone } = readWallTime(text);
  const isValid = problem === undefined && zone === undefined && atMs % 60_000 === 0;
  return isValid && hasTimeOfDay(text) ? localText(atMs) : undefined;
}

/** A date alone does not say whether that day is included. */
function hasTimeOfDay(text: string): boolean {
  return text.includes(':');
}

/**
 * Reads the period of an override as typed.
 * @param timeZone applies to a time without its own zone or offset
 * @throws {AppError} INVALID
 */
export function readPeriod(
  typed: { readonly from: string; readonly until: string },
  timeZone: string,
): Pick<RotaOverride, 'fromMs' | 'untilMs'> {
  const [fromMs = 0, untilMs = 0] = (['from', 'until'] as const).map((key) => {
    const { atMs, problem } = readTime(typed[key], timeZone);
    if (problem === undefined && atMs >= 0 && hasTimeOfDay(typed[key])) return atMs;
    const reason = problem ?? 'expected a date and a time such as "2027-01-03 22:00"';
    throw new AppError('INVALID', `${key}: ${reason}.`);
  });
  requirePeriod({ fromMs, untilMs });
  return { fromMs, untilMs };
}

/** @throws {AppError} INVALID */
export function requirePeriod({ fromMs, untilMs }: Omit<RotaOverride, 'channelId'>): void {
  if (untilMs <= fromMs) throw new AppError('INVALID', 'An override must end after it starts.');
}
