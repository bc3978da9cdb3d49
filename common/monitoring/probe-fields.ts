import { z } from 'zod';
import { formatDuration, parseConfiguredDuration } from '@/common/base/duration';
import { coerceBoolean } from '@/common/base/typed-values';

/** A host name or IP address. It cannot start with a dash, so it is safe as a program argument. */
export const HOST_FORM = /^[\w:][\w.:-]{0,252}$/;

/** A duration that stays text, so that a saved file keeps its spelling. */
export function durationText(minMs: number, maxMs: number) {
  const message = `expected a duration such as 30s, 5m or 1d, from ${formatDuration(minMs)} to ${formatDuration(maxMs)}`;
  return z
    .union([z.string().max(40), z.number().transform((seconds) => `${seconds}s`)], message)
    .refine((text) => durationMs(text) >= minMs && durationMs(text) <= maxMs, message);
}

/** NaN for a text that is not a duration. */
export function durationMs(text: string): number {
  return parseConfiguredDuration(text) ?? Number.NaN;
}

export const flag = z
  .union([z.boolean(), z.string()], 'expected yes or no')
  .transform(coerceBoolean)
  .pipe(z.boolean('expected yes or no'));

export function scalarText(lengthMax: number) {
  return z
    .union(
      [z.string(), z.number().transform(String)],
      'expected text; enter a value or remove the key',
    )
    .pipe(z.string().max(lengthMax, `expected at most ${lengthMax} characters`));
}

export function wholeNumber(min: number, max: number) {
  return z.int(`expected a whole number from ${min} to ${max}`).min(min).max(max);
}

export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

/** @param address such as `db.example:5432` or `[2001:db8::1]:5432` */
export function splitAddress(address: string, portDefault?: number): HostAndPort | undefined {
  const [, bracketed, plain, digits = portDefault] =
    /^(?:\[([\da-f:.]+)\]|([^:]+))(?::(\d{1,5}))?$/i.exec(address) ?? [];
  const [host, port] = [bracketed ?? plain ?? '', Number(digits)];
  return HOST_FORM.test(host) && port >= 1 && port <= 65_535 ? { host, port } : undefined;
}
