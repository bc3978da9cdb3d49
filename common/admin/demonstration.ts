import { z } from 'zod';

const line = z.string().min(1).max(200);

/** An event that the demo launcher can trigger on an agent. */
const incident = z.strictObject({ name: z.string().regex(/^[a-z]{1,32}$/), title: line });

const happening = z.strictObject({
  /** The affected node; null for the demo host. */
  nodeId: z.string().min(1).max(64).nullable(),
  name: line,
  /** Description of the event, without the node name. */
  words: line,
  /** The dashboard page that continues the story. */
  link: z.strictObject({ path: z.string().regex(/^(\/[a-z0-9]+)+$/), label: line }).exactOptional(),
});

/** The fleet of `npm start -- --demo`, as reported by its launcher. */
export const demonstration = z.strictObject({
  agents: z.int().min(1),
  /** The demo shop's load balancer, on the server's loopback interface. */
  siteUrl: z.url({ protocol: /^http$/ }).exactOptional(),
  /** Whether events occur automatically. */
  isPlaying: z.boolean(),
  incidents: z.array(incident).max(32),
  /** Current events, oldest first. */
  happening: z.array(happening).max(32),
});

export type Demonstration = z.infer<typeof demonstration>;

/** Trigger a demo event, or turn automatic events on or off. */
export const demonstrationRequest = z.union([
  z.strictObject({ cause: incident.shape.name }),
  z.strictObject({ isPlaying: z.boolean() }),
]);

export type DemonstrationRequest = z.infer<typeof demonstrationRequest>;
