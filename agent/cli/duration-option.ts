import { z } from 'zod';
import { parseDuration } from '@/common/base/duration';

/** `--for 1h30m`, a minute or more; in milliseconds. */
export const durationOption = z.string().transform((text, context) => {
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= 60_000) return ms;
  context.addIssue({ code: 'custom', message: 'expected a minute or more, such as 30m or 1h30m' });
  return z.NEVER;
});
