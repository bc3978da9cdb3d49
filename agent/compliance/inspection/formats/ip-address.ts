import { isIPv6, SocketAddress } from 'node:net';

/** The shortest lowercase form of an IPv6 address. Anything else is returned unchanged. */
export function canonicalAddress(address: string): string {
  if (!isIPv6(address) || address.includes('%')) return address;
  return new SocketAddress({ address, family: 'ipv6' }).address;
}
