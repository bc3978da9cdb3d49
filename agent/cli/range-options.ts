import { z } from 'zod';

/** Times as Graphite has them. */
export const rangeOptions = {
  from: z.string().default('-1d').describe('Start time, such as -1h, -7d or 18:30_20261224 (UTC).'),
  until: z.string().default('now').describe('End time.'),
};
