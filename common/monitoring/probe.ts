import { z } from 'zod';
import { RESULT_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/text';

export const DNS_RECORDS = ['A', 'AAAA', 'CAA', 'CNAME', 'MX', 'NS', 'PTR', 'SRV', 'TXT'] as const;
export type DnsRecordType = (typeof DNS_RECORDS)[number];
/** Enough for several DKIM keys. */
export const DNS_EXPECT_LENGTH_MAX = 4_096;
export const PROBE_TIMEOUT_MS_LIMIT = 10_000;
export const PROBES_PER_REQUEST = 20;

/** A host name or IP address. It cannot start with a dash, so it is safe as a program argument. */
export const HOST_FORM = /^[\w:][\w.:-]{0,252}$/;

const host = z.string().regex(HOST_FORM);
const timeoutMs = z.number().min(1).max(PROBE_TIMEOUT_MS_LIMIT);

/** One test of a target, which the server requests from an agent. */
export const probe = z.discriminatedUnion('type', [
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
    expected: z.array(z.string().max(DNS_EXPECT_LENGTH_MAX)).max(DNS_EXPECT_LENGTH_MAX),
  }),
  z.strictObject({ type: z.literal('ping'), timeoutMs, host }),
]);

export type Probe = z.infer<typeof probe>;

const RELEASE_2_EXPECT_MAX = 300;

/** Agents of version 0.1.0 may reject a whole request that contains such a probe. */
export function needsCurrentAgent(one: Probe): boolean {
  return (
    one.type === 'dns' &&
    (one.record === 'CAA' || one.expected.join('').length > RELEASE_2_EXPECT_MAX)
  );
}

export const probeResult = z.object({
  /** `unknown` if the node could not run the probe. */
  state: z.enum(RESULT_STATES),
  output: machineText(500),
  latencyMs: z.number().min(0).nullable(),
});

export type ProbeResult = z.infer<typeof probeResult>;
