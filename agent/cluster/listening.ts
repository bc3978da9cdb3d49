import { isIPv4 } from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';
import type { ResolvedGossipSettings } from '@/agent/config/gossip-settings';
import { parseSocketAddress, socketAddressText } from '@/agent/config/socket-address';
import { GOSSIP_PORT } from '@/common/fleet/member';

const LOOPBACK = '127.0.0.1';
/** One dual-stack socket, or IPv4 only if the system has no IPv6. */
const EVERYWHERE = ['::', '0.0.0.0'] as const;
const ADDRESSES_MAX = 4;

export interface Listening {
  /** The first available one is used. */
  readonly hosts: readonly string[];
  readonly port: number;
  /** The port was not configured, so another may be used. */
  readonly mayMove: boolean;
}

/**
 * The configured listen address. Defaults to all interfaces with a key, and to loopback without
 * one.
 */
export function listeningOf(
  { listen }: Pick<ResolvedGossipSettings, 'listen'>,
  hasKey: boolean,
): Listening {
  const anywhere = hasKey ? EVERYWHERE : [LOOPBACK];
  const port = listen?.port ?? null;
  return {
    hosts: listen === null ? anywhere : [listen.host],
    port: port ?? GOSSIP_PORT,
    mayMove: port === null,
  };
}

export type Interfaces = Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>;

/**
 * The advertised addresses, best first: the configured ones, else the listen address, else (for a
 * wildcard) the host's addresses, IPv4 first. Addresses that peers cannot use are a last resort.
 * @param address the listen address, with the port
 */
export function advertisedAddresses(
  { advertise }: Pick<ResolvedGossipSettings, 'advertise'>,
  address: string,
  interfaces: Interfaces,
): string[] {
  const listened = parseSocketAddress(address);
  const port = listened?.port ?? GOSSIP_PORT;
  if (advertise !== null) return [socketAddressText(advertise.host, advertise.port ?? port)];
  const host = listened?.host ?? LOOPBACK;
  if (!isEverywhere(host)) return [socketAddressText(host, port)];
  const own = Object.values(interfaces)
    .flatMap((each) => each ?? [])
    .filter((each) => isShown(each, host))
    .map((each) => each.address)
    .sort((one, other) => Number(isIPv4(other)) - Number(isIPv4(one)));
  const hosts = own.length === 0 ? [LOOPBACK] : [...new Set(own)];
  return hosts.slice(0, ADDRESSES_MAX).map((each) => socketAddressText(each, port));
}

function isEverywhere(host: string): boolean {
  return EVERYWHERE.some((each) => each === host);
}

/** Link-local addresses are ambiguous across links. */
function isShown({ address, internal, family }: NetworkInterfaceInfo, host: string): boolean {
  if (internal || /^(fe[89ab]|169\.254\.)/i.test(address)) return false;
  return host === '::' || family === 'IPv4';
}
