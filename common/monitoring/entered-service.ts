import { z } from 'zod';
import { portNumber, serviceName } from '@/common/base/pack-service';
import { probeRequest } from '@/common/base/probe-requests';

/** The form for a new service. */
export const enteredService = z.strictObject({
  name: serviceName,
  summary: z.string().max(512).default(''),
  /** A group set expression; empty for all nodes. */
  group: z.string().max(1_024).default(''),
  port: portNumber,
  /** The request with which other nodes probe that port. Without one, they do not. */
  probe: probeRequest.exactOptional(),
  /** A check that must be OK or warning; empty if a listening port is enough. */
  check: z
    .string()
    .max(200)
    .regex(/^(?:[a-z][a-z0-9-]*\.[\w/.-]+)?$/, 'expected a check with its pack, such as http.probe')
    .default(''),
  /** Without `check`: also create a check that alerts while nothing listens. */
  alerts: z.boolean().default(true),
});

export type EnteredService = z.output<typeof enteredService>;
