import { z } from 'zod';

/** Times in Graphite syntax. */
export const rangeOptions = {
  from: z.string().default('-1d').describe('Start time, such as -1h, -7d or 18:30_20261224 (UTC).'),
  until: z.string().default('now').describe('End time.'),
};
