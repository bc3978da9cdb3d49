import { z } from 'zod';

/** The requests that a pack can declare safe for its service. */
export const PROBE_REQUESTS = ['tcp', 'http', 'https', 'mysql', 'redis', 'smtp'] as const;
export type ProbeRequest = (typeof PROBE_REQUESTS)[number];

export const probeRequest = z.enum(PROBE_REQUESTS, `expected one of ${PROBE_REQUESTS.join(', ')}`);
