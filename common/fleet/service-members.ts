import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { portNumber } from '@/common/base/pack-service';

/** `unknown`: the health condition cannot be evaluated. */
export const SERVICE_HEALTHS = ['passing', 'failing', 'unknown'] as const;
export const ENDPOINTS_MAX = 32;

/** How long a member stays in its services while its agent restarts. */
export const RESTART_GRACE_MS = 60_000;

/** A listening TCP socket. `0.0.0.0` and `::` stand for the node's own addresses. */
export const serviceEndpoint = z.strictObject({ address: machineText(45, 2), port: portNumber });

export type ServiceEndpoint = z.infer<typeof serviceEndpoint>;

/** What a node announces about one of its roles. */
export const announcedService = z.strictObject({
  id: machineText(200, 1),
  /** Its name in DNS, unless that is the ID. */
  name: machineText(63, 1).exactOptional(),
  health: z.enum(SERVICE_HEALTHS),
  /** Absent for a role without a port; empty if nothing listens. */
  endpoints: z.array(serviceEndpoint).max(ENDPOINTS_MAX).exactOptional(),
});

export type AnnouncedService = z.infer<typeof announcedService>;

/** Why a member does not serve. The first that applies counts. */
export type Exclusion =
  'node-down' | 'failing' | 'unknown' | 'loopback' | 'not-listening' | 'draining';

export const EXCLUSION_TEXTS: Readonly<Record<Exclusion, string>> = {
  'node-down': 'the node is down or not reporting',
  failing: 'it is failing',
  unknown: 'its health is unknown',
  loopback: 'it listens only on loopback',
  'not-listening': 'it listens on no TCP port that other nodes can reach',
  draining: 'the node is drained',
};

export interface ServiceCandidate extends Pick<AnnouncedService, 'health' | 'endpoints'> {
  /** True also during a planned restart of its agent. */
  readonly isUp: boolean;
  readonly isDraining: boolean;
  /** IP addresses, in order of preference. */
  readonly nodeAddresses: readonly string[];
}

export interface ServiceTarget {
  readonly address: string;
  /** Null for a role without a port. */
  readonly port: number | null;
}

export interface MemberDecision {
  /** For each port, at most one IPv4 and one IPv6 address, the preferred one first. */
  readonly targets: readonly ServiceTarget[];
  /** Null if it serves. */
  readonly excludedBy: Exclusion | null;
}

/**
 * Decides who serves a service, and where. DNS, HTTP discovery, templates and the server all use
 * this, so that they agree.
 */
export function decideMembers<Candidate extends ServiceCandidate>(
  candidates: readonly Candidate[],
): (Candidate & MemberDecision)[] {
  const members = candidates.map((candidate) => {
    const targets = findTargets(candidate);
    return { ...candidate, targets, excludedBy: findExclusion(candidate, targets) };
  });
  // A drained member is better than none.
  const hasOthers = members.some(({ excludedBy, isDraining }) => !excludedBy && !isDraining);
  return members.map((member) =>
    hasOthers && member.isDraining && !member.excludedBy
      ? { ...member, excludedBy: 'draining' }
      : member,
  );
}

export function isLoopbackEndpoint({ address }: Pick<ServiceEndpoint, 'address'>): boolean {
  return address.startsWith('127.') || address === '::1';
}

/** One target for each port, so that a node with IPv4 and IPv6 counts once. */
export function preferredTargets(targets: readonly ServiceTarget[]): ServiceTarget[] {
  return targets.filter(({ port }, at) => targets.findIndex((one) => one.port === port) === at);
}

/** `192.0.2.7:6379`, `[2001:db8::7]:6379` */
export function targetText({ address, port }: ServiceTarget): string {
  if (port === null) return address;
  return `${isIpv6(address) ? `[${address}]` : address}:${port}`;
}

/** `debian::12` becomes `debian-12`. Undefined if the result is not a valid name. */
export function dnsName(name: string): string | undefined {
  const converted = name.toLowerCase().replace(/[^a-z0-9_.-]+/g, '-');
  const isValid = converted.split('.').every(({ length }) => length > 0 && length < 64);
  return isValid && converted.length <= 128 ? converted : undefined;
}

function findExclusion(
  { isUp, health, endpoints }: ServiceCandidate,
  targets: readonly ServiceTarget[],
): Exclusion | null {
  if (!isUp) return 'node-down';
  if (health !== 'passing') return health;
  if (targets.length > 0) return null;
  return endpoints?.length && endpoints.every(isLoopbackEndpoint) ? 'loopback' : 'not-listening';
}

function findTargets({ endpoints, nodeAddresses }: ServiceCandidate): ServiceTarget[] {
  if (endpoints === undefined)
    return firstOfEachFamily(nodeAddresses).map((address) => ({ address, port: null }));
  // A node that gossips on its own address in 127.0.0.0/8 has all its peers on the same host.
  const shared = nodeAddresses.filter((address) => address !== '127.0.0.1' && address !== '::1');
  const reachable = endpoints.filter(
    (endpoint) => !isLoopbackEndpoint(endpoint) || endpoint.address === shared[0],
  );
  return [...new Set(reachable.map(({ port }) => port))].flatMap((port) => {
    const bound = reachable.filter((one) => one.port === port).map(({ address }) => address);
    const isBound = (address: string): boolean =>
      bound.some(
        (one) => one === address || one === '::' || (one === '0.0.0.0' && !isIpv6(address)),
      );
    const others = bound.filter((address) => address !== '::' && address !== '0.0.0.0');
    const addresses = firstOfEachFamily([...nodeAddresses.filter(isBound), ...others]);
    return addresses.map((address) => ({ address, port }));
  });
}

function firstOfEachFamily(addresses: readonly string[]): string[] {
  return addresses.filter(
    (address, at) => addresses.findIndex((one) => isIpv6(one) === isIpv6(address)) === at,
  );
}

function isIpv6(address: string): boolean {
  return address.includes(':');
}
