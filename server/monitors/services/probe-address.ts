import { BlockList, isIPv6 } from 'node:net';
import { isLoopbackEndpoint, type ServiceEndpoint } from '@/common/fleet/service-members';
import type { FleetNode } from './probed-fleet-queries';

const PRIVATE = new BlockList();
for (const [network, bits] of [
  ['10.0.0.0', 8],
  ['100.64.0.0', 10],
  ['127.0.0.0', 8],
  ['169.254.0.0', 16],
  ['172.16.0.0', 12],
  ['192.168.0.0', 16],
  ['::1', 128],
  ['fc00::', 7],
  ['fe80::', 10],
] as const)
  PRIVATE.addSubnet(network, bits, isIPv6(network) ? 'ipv6' : 'ipv4');

/** Where the member's own node reaches it. */
export function localTarget(endpoints: readonly ServiceEndpoint[]): ServiceEndpoint | undefined {
  const [first] = endpoints.toSorted(
    (a, b) => Number(isIPv6(a.address)) - Number(isIPv6(b.address)),
  );
  if (first?.address === '0.0.0.0') return { ...first, address: '127.0.0.1' };
  return first?.address === '::' ? { ...first, address: '::1' } : first;
}

/**
 * Where another node reaches the member. A private address may be a stranger's in another network,
 * so it is used only if something shows that both nodes are in the same one.
 */
export function remoteTarget(
  endpoints: readonly ServiceEndpoint[],
  member: FleetNode,
  from: FleetNode,
): ServiceEndpoint | undefined {
  const own = [...gossipHosts(member), ...member.addresses, ...endpoints.map((one) => one.address)];
  const preferred = own.includes(member.lastAddress) ? [member.lastAddress, ...own] : own;
  for (const address of [...gossipHosts(member), ...preferred]) {
    const bound = endpoints.find((endpoint) => accepts(endpoint, address));
    if (bound !== undefined && isReachable(address, member, from))
      return { address, port: bound.port };
  }
  return undefined;
}

export function accepts({ address: bound }: ServiceEndpoint, address: string): boolean {
  return bound === address || bound === '::' || (bound === '0.0.0.0' && !isIPv6(address));
}

function isReachable(address: string, member: FleetNode, from: FleetNode): boolean {
  if (['0.0.0.0', '::', ...from.addresses].includes(address)) return false;
  if (isLoopbackEndpoint({ address }) || /^fe[89ab]\w:/.test(address)) return false;
  if (!isPrivate(address)) return true;
  const isPeer = member.zone === from.zone && gossipHosts(from).length > 0;
  if (isPeer && gossipHosts(member).includes(address)) return true;
  if (networkOf(member) !== networkOf(from)) return false;
  const isRouted = address === member.lastAddress && isDirect(from) && isPrivate(from.lastAddress);
  return isRouted || from.addresses.some((own) => subnetOf(own) === subnetOf(address));
}

/** With gossip off, an agent is alone in a cluster on loopback. */
function gossipHosts({ gossipAddresses }: FleetNode): string[] {
  return gossipAddresses
    .map((socket) => socket.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''))
    .filter((address) => !isLoopbackEndpoint({ address }));
}

function isDirect({ addresses, lastAddress }: FleetNode): boolean {
  return addresses.includes(lastAddress) || isLoopbackEndpoint({ address: lastAddress });
}

/** The server's own network, or the address of the NAT that the node is behind. */
function networkOf(node: FleetNode): string {
  return isDirect(node) ? '' : node.lastAddress;
}

function isPrivate(address: string): boolean {
  return PRIVATE.check(address, isIPv6(address) ? 'ipv6' : 'ipv4');
}

/** Its /24, or for IPv6 its first four groups. */
function subnetOf(address: string): string {
  return isIPv6(address) ? address.split(':', 4).join() : address.split('.', 3).join();
}
