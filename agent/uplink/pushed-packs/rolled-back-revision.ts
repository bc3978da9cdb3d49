import { z } from 'zod';

/** A revision that the server took back, until what its rules changed here is taken back too. */
export const rolledBackRevision = z.strictObject({
  scope: z.string(),
  revision: z.number(),
  /** Since when it was in force here. */
  sinceMs: z.number(),
  /** Whose files it changed. */
  packs: z.array(z.string()),
});

export type RolledBackRevision = z.infer<typeof rolledBackRevision>;
