import { z } from 'zod';
import { secretDestination } from './secret-destination';

const nodeSecret = z.object({
  pack: z.string(),
  name: z.string(),
  /** Such as `group:cache`. */
  scope: z.string(),
  destinations: z.array(secretDestination),
  /** Null if it is not sent. */
  value: z.string().nullable(),
  /** Why the node cannot have it; empty if nothing is wrong. */
  problem: z.string(),
  /** The server cannot decide or decrypt, so the node keeps the value that it has. */
  keepsValue: z.boolean(),
});

export type NodeSecret = z.infer<typeof nodeSecret>;

/** What the server sends to one node only. It is never passed to peers. */
export const nodeSettings = z.object({
  id: z.string(),
  name: z.string(),
  groups: z.array(z.string()),
  secrets: z.array(nodeSecret),
});

export type NodeSettings = z.infer<typeof nodeSettings>;
