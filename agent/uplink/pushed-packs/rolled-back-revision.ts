import { z } from 'zod';

/** A rolled-back revision whose local changes are not yet reverted. */
export const rolledBackRevision = z.strictObject({
  scope: z.string(),
  revision: z.number(),
  /** When it became active on this node. */
  sinceMs: z.number(),
  /** The packs whose files it changed. */
  packs: z.array(z.string()),
});

export type RolledBackRevision = z.infer<typeof rolledBackRevision>;
