import { z } from 'zod';

/** A whole number from 1 to `max`. */
export function countOption(max: number) {
  const error = `expected a whole number from 1 to ${max}`;
  return z.coerce.number({ error }).int({ error }).min(1, { error }).max(max, { error });
}
