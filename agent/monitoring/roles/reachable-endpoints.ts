import type { Host } from '@/agent/collectors/host';
import type { Listeners } from '@/agent/collectors/sockets/listeners';
import { clipped } from '@/common/base/text';
import {
  ENDPOINTS_MAX,
  isLoopbackEndpoint,
  type ServiceEndpoint,
  targetText,
} from '@/common/fleet/service-members';
import { isHostLocalAddress, reachableIpv6Addresses } from './host-addresses';
import type { FoundStatus } from './role-entry';

export interface ReachableEndpointsDeps {
  readonly host: Host;
  readonly listeners: Pick<Listeners, 'isIpv6Only'>;
  /** The sockets at which the node gossips. Its peers can reach their addresses. */
  readonly gossipSockets: () => readonly string[];
}

/** An address rarely moves to another interface, and a router's table is large. */
const INTERFACES_EVERY_MS = 600_000;

/**
 * Limits a service's sockets to what clients can connect to. Only the node itself can know this,
 * and the result needs no new field, so older agents and servers decide the same.
 */
export class ReachableEndpoints {
  readonly #deps: ReachableEndpointsDeps;
  readonly #hostLocal = new Map<string, boolean>();
  #readMs = 0;

  constructor(deps: ReachableEndpointsDeps) {
    this.#deps = deps;
  }

  /** Whether it is on a bridge that only this host's containers or virtual machines use. */
  isHostLocal({ address }: ServiceEndpoint): boolean {
    const { host, gossipSockets } = this.#deps;
    if (address === '::' || address === '0.0.0.0' || isLoopbackEndpoint({ address })) return false;
    if (host.nowMs() - this.#readMs >= INTERFACES_EVERY_MS) {
      this.#hostLocal.clear();
      this.#readMs = host.nowMs();
    }
    const isLocal = this.#hostLocal.get(address) ?? isHostLocalAddress(host, address);
    this.#hostLocal.set(address, isLocal);
    const own = address.includes(':') ? `[${address}]:` : `${address}:`;
    return isLocal && !gossipSockets().some((socket) => socket.startsWith(own));
  }

  /** Omits host-local sockets, and replaces `::` with the IPv6 addresses if it refuses IPv4. */
  async narrow<Status extends FoundStatus>(status: Status): Promise<Status> {
    if (status.endpoints === undefined) return status;
    const omitted = status.endpoints.filter((one) => this.isHostLocal(one));
    const kept = status.endpoints.filter((one) => !omitted.includes(one));
    const endpoints: ServiceEndpoint[] = [];
    for (const one of kept) endpoints.push(...(await this.#expand(one, kept)));
    const isCutOff = endpoints.every(isLoopbackEndpoint);
    const reason = status.reason || (isCutOff ? cutOffReason(omitted, kept) : '');
    return { ...status, endpoints: endpoints.slice(0, ENDPOINTS_MAX), reason };
  }

  async #expand(one: ServiceEndpoint, all: readonly ServiceEndpoint[]): Promise<ServiceEndpoint[]> {
    const { host, listeners } = this.#deps;
    const { port } = one;
    const hasIpv4 = all.some((other) => other.port === port && other.address === '0.0.0.0');
    if (one.address !== '::' || hasIpv4 || !(await listeners.isIpv6Only(port))) return [one];
    const addresses = reachableIpv6Addresses(host);
    return [...addresses.slice(0, ENDPOINTS_MAX / 4), '::1'].map((address) => ({ address, port }));
  }
}

/** Why no other node can connect. Empty if the service simply listens on loopback, or not at all. */
function cutOffReason(
  omitted: readonly ServiceEndpoint[],
  kept: readonly ServiceEndpoint[],
): string {
  if (kept.some(({ address }) => address === '::'))
    return 'it accepts only IPv6, and this host has no IPv6 address that other nodes can reach';
  if (omitted.length === 0) return '';
  const sockets = omitted.map(targetText).join(', ');
  return clipped(
    `only this host and its containers or virtual machines can reach ${sockets}`,
    1_024,
  );
}
