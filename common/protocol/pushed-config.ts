import { z } from 'zod';
import { packSubscription } from './pack-deployments';
import { gossipSelf } from './zone-config';

/**
 * An agent's configuration topics. They share one subscription because tRPC retains 6.5 kB per
 * subscription for the whole session, and a server has thousands of sessions.
 */
export const configTopics = z.strictObject({
  enforcement: z.literal(true).optional(),
  desired: z.literal(true).optional(),
  questions: z.literal(true).optional(),
  zones: gossipSelf.optional(),
  alerts: z.literal(true).optional(),
  packs: packSubscription.optional(),
});

export type ConfigTopics = z.infer<typeof configTopics>;
export type ConfigTopic = keyof ConfigTopics;

/** Each topic's subscriber validates its payload. */
export type ConfigUpdate = readonly [topic: ConfigTopic, said: unknown];
