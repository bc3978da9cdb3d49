import type { Host } from '@/agent/collectors/host';
import { isBigEndian, parseAddress } from '@/agent/collectors/sockets/socket-address';

/**
 * The NAT bridges of Docker, Podman, nerdctl, libvirt, LXC and Incus. Every host has the same
 * addresses on them. Other bridges, such as `br0` or `cni0`, are usually routed.
 */
const PRIVATE_BRIDGE =
  /^(?:docker_gwbridge|br-[0-9a-f]{12}|(?:docker|podman|cni-podman|nerdctl|virbr|lxcbr|lxdbr|incusbr)\d+)$/;
/** IFA_F_TEMPORARY, IFA_F_DADFAILED, IFA_F_DEPRECATED and IFA_F_TENTATIVE. */
const UNSTABLE_FLAGS = 0x01 | 0x08 | 0x20 | 0x40;
const GLOBAL_SCOPE = '00';

/**
 * Whether only this host and its guests can reach one of its addresses. Reads `/proc`, because
 * Node.js omits an interface without carrier, such as `docker0` without containers.
 */
export function isHostLocalAddress(host: Host, address: string): boolean {
  if (address.startsWith('169.254.')) return true;
  const name = address.includes(':')
    ? ipv6Addresses(host).find((one) => one.address === address)?.name
    : ipv4Interface(host, address);
  return PRIVATE_BRIDGE.test(name ?? '');
}

/** The lasting IPv6 addresses at which other hosts can reach this one. */
export function reachableIpv6Addresses(host: Host): string[] {
  return ipv6Addresses(host)
    .filter(({ name, isLasting }) => isLasting && !PRIVATE_BRIDGE.test(name))
    .map(({ address }) => address)
    .sort();
}

function ipv6Addresses(host: Host): { address: string; name: string; isLasting: boolean }[] {
  return rowsOf(host, '/proc/net/if_inet6').flatMap(([hex = '', , , scope, flags = '', name]) => {
    const address = parseAddress(hex, true);
    if (address === undefined || name === undefined || scope !== GLOBAL_SCOPE) return [];
    return { address, name, isLasting: (Number.parseInt(flags, 16) & UNSTABLE_FLAGS) === 0 };
  });
}

/** The interface with the most specific connected route to the address. */
function ipv4Interface(host: Host, address: string): string | undefined {
  const numberOf = (text: string | undefined): number =>
    text?.split('.').reduce((sum, octet) => sum * 256 + Number(octet), 0) ?? Number.NaN;
  const decode = (hex = ''): number => numberOf(parseAddress(hex, isBigEndian(host.arch)));
  const own = numberOf(address);
  return rowsOf(host, '/proc/net/route')
    .filter(([, , gateway]) => gateway === '00000000')
    .map(([name, network, , , , , , mask]) => ({
      name,
      network: decode(network),
      mask: decode(mask),
    }))
    .filter(({ network, mask }) => (own & mask) >>> 0 === network)
    .sort((one, other) => other.mask - one.mask)[0]?.name;
}

function rowsOf(host: Host, path: string): string[][] {
  return (host.tryText(path) ?? '').split('\n').map((line) => line.trim().split(/\s+/));
}
