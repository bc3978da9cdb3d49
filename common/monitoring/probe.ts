import { z } from 'zod';
import { RESULT_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/machine-text';
import {
  DNS_RECORDS,
  probeDefinition,
  SHORT_PROBE_MS_MAX,
  TEXT_LENGTH_MAX,
} from './probe-definition';
import { durationMs, HOST_FORM } from './probe-fields';
import { RESPONSE_CLASSES, serviceProbe } from './service-probe';

export const PROBES_PER_REQUEST = 100;
/** The limit of agents of version 0.1.0. */
export const BASIC_PROBES_PER_REQUEST = 20;

const host = z.string().regex(HOST_FORM);
const timeoutMs = z.number().min(1).max(SHORT_PROBE_MS_MAX);

/** One test of a target, which the server requests from an agent. */
export const probe = z.discriminatedUnion('type', [
  z.strictObject({
    type: z.literal('definition'),
    definition: probeDefinition,
    secrets: z.record(z.string(), z.string()),
  }),
  serviceProbe,
  // The basic forms of version 0.1.0.
  z.strictObject({
    type: z.literal('http'),
    timeoutMs,
    url: z.url({ protocol: /^https?$/ }).max(2_048),
    statuses: z.string().max(200),
    contains: z.string().max(200),
    follow: z.boolean(),
    verify: z.boolean(),
    certificateDays: z.number(),
  }),
  z.strictObject({ type: z.literal('tcp'), timeoutMs, host, port: z.int().min(1).max(65_535) }),
  z.strictObject({
    type: z.literal('dns'),
    timeoutMs,
    name: host,
    record: z.enum(DNS_RECORDS),
    server: z.string().max(64),
    expected: z.array(z.string().max(TEXT_LENGTH_MAX)).max(TEXT_LENGTH_MAX),
  }),
  z.strictObject({ type: z.literal('ping'), timeoutMs, host }),
]);

export type Probe = z.infer<typeof probe>;
export type MonitorProbe = Exclude<Probe, { type: 'service' }>;

/** Whether it may take so long that it must not delay other probes or requests. */
export function isLongProbe(one: Probe | null): boolean {
  return one?.type === 'definition' && durationMs(one.definition.timeout) > SHORT_PROBE_MS_MAX;
}

export const probeResult = z.object({
  /** `unknown` if the node could not run the probe. */
  state: z.enum(RESULT_STATES),
  output: machineText(500),
  latencyMs: z.number().min(0).nullable(),
  /** The earliest expiry in the certificate chains that the probe read. */
  certificateExpiresMs: z.number().exactOptional(),
  /** Only for the probe of a service. */
  response: z.enum(RESPONSE_CLASSES).exactOptional(),
  /** The node withheld the request, because the service's host has just denied several. */
  onlyConnected: z.boolean().exactOptional(),
});

export type ProbeResult = z.infer<typeof probeResult>;
