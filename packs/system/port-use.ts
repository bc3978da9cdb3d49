import type { Host, InterfaceAddress } from '@/agent/collectors/host';

const LINK_LOCAL = /^(?:169\.254\.|fe[89ab].:)/i;
const DEPTH_MAX = 8;

/**
 * Whether a port belongs to a bond or bridge, or has an address of its own or on a VLAN. Every port
 * that is up has a link-local address, so that does not count.
 */
export function isConfigured(
  host: Host,
  name: string,
  addresses: readonly InterfaceAddress[],
  depth: number = 0,
): boolean {
  // An alias such as eth0:1 belongs to eth0.
  const isOwn = (one: InterfaceAddress): boolean => one.interface.split(':')[0] === name;
  if (addresses.some((one) => isOwn(one) && !LINK_LOCAL.test(one.address))) return true;
  const entries = host.list(`/sys/class/net/${name}`);
  const isUpperConfigured = (entry: string): boolean =>
    entry.startsWith('upper_') &&
    isConfigured(host, entry.slice('upper_'.length), addresses, depth + 1);
  return entries.includes('master') || (depth < DEPTH_MAX && entries.some(isUpperConfigured));
}
