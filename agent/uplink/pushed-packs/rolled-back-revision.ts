import { z } from 'zod';

/** A rolled-back revision whose local changes are not yet reverted. */
export const rolledBackRevision = z.strictObject({
  scope: z.string(),
  revision: z.number(),
  /** Since when it was in force here. */
  sinceMs: z.number(),
  /** Whose files it changed. */
  packs: z.array(z.string()),
});

export type RolledBackRevision = z.infer<typeof rolledBackRevision>;
