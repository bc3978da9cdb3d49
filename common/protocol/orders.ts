import { z } from 'zod';
import { packsWanted } from './pack-orders';
import { gossipSelf } from './zone-orders';

/**
 * What an agent follows, by topic. All of it is one subscription: tRPC holds 6.5 kB for each, for as
 * long as the session lasts, and a server has thousands of sessions.
 */
export const ordersWanted = z.strictObject({
  enforcement: z.literal(true).optional(),
  desired: z.literal(true).optional(),
  questions: z.literal(true).optional(),
  zones: gossipSelf.optional(),
  alerts: z.literal(true).optional(),
  packs: packsWanted.optional(),
});

export type OrdersWanted = z.infer<typeof ordersWanted>;
export type OrderTopic = keyof OrdersWanted;

/** What is said on a topic is checked by whoever follows it. */
export type Order = readonly [topic: OrderTopic, said: unknown];
