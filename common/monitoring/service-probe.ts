import { z } from 'zod';
import { portNumber } from '@/common/base/pack-service';
import { probeRequest } from '@/common/base/probe-requests';
import { ENDPOINTS_MAX, serviceEndpoint } from '@/common/fleet/service-members';

/** Access logs identify service probes by this `User-Agent`. */
export const SERVICE_PROBE_AGENT = 'opsbro-service-probe';
export const SERVICE_PROBE_TIMEOUT_MS = 8_000;

/** A safe request, and the member's sockets that accept it. They share one port. */
export const declaredProbe = z.strictObject({
  request: probeRequest,
  endpoints: z.array(serviceEndpoint).max(ENDPOINTS_MAX),
  /** It is not the port that the pack names first, so nothing shows that clients have moved there. */
  isFallback: z.boolean().exactOptional(),
});

export type DeclaredProbe = z.infer<typeof declaredProbe>;

/** One probe of a service's member. */
export const serviceProbe = z.strictObject({
  type: z.literal('service'),
  request: probeRequest,
  address: z.union([z.ipv4(), z.ipv6()]),
  port: portNumber,
  /** For HTTP, instead of HEAD, which many applications reject before they run any code. */
  method: z.literal('GET').exactOptional(),
});

export type ServiceProbe = z.infer<typeof serviceProbe>;

/**
 * The classes of a response. `denied` is HTTP 4xx, and `error` is HTTP 5xx or another protocol's
 * error. `unsafe` means that the request could not be completed, and must not be repeated.
 */
export const RESPONSE_CLASSES = ['ok', 'redirect', 'denied', 'error', 'none', 'unsafe'] as const;
export type ResponseClass = (typeof RESPONSE_CLASSES)[number];

export interface ServiceResponse {
  readonly response: ResponseClass;
  /** Such as `HTTP 403` or `connection refused`. */
  readonly output: string;
}
