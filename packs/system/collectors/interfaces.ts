import { defineOpenCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host, InterfaceAddress } from '@/agent/collectors/host';
import { counter, each, fact, group, optional } from '@/agent/collectors/shape';
import { isOwnInterface } from '../network-interfaces';
import { isConfigured } from '../port-use';

const INTERFACE = group({
  state: optional(fact('Operational state (RFC 2863), such as up, down or dormant.')),
  carrier: optional(fact<boolean>('Whether a carrier is detected.')),
  carrier_changes: optional(counter('count', 'Carrier changes since boot.')),
  mac: optional(fact('Hardware address.')),
  mtu: optional(fact<number>('MTU in bytes.')),
  speed: optional(fact<number>('Speed of the link, in Mbit/s.')),
  addresses: fact<readonly string[]>('IP addresses in CIDR notation.'),
  name: optional(fact('The name, if it differs from the lower-case key.')),
  in_use: optional(
    fact<boolean>(
      'Whether a wired hardware port has a carrier, and has an address or is part of a bond or bridge.',
    ),
  ),
  bond_carrier: optional(fact<boolean>('For a member of a bond, whether the bond has a carrier.')),
});

/** Source: `/sys/class/net`, see Documentation/ABI/testing/sysfs-class-net of the kernel. */
export default defineOpenCollector({
  name: 'interfaces',
  summary: "State, link, MAC address and IP addresses of the host's network interfaces.",
  intervalMs: 30_000,
  shape: each('interface', INTERFACE),
  async collect({ host }) {
    const addresses = host.addresses();
    const names = new Set([
      ...host.list('/sys/class/net'),
      ...addresses.map((address) => address.interface),
    ]);
    const interfaces = [...names]
      .filter((name) => isOwnInterface(name) && name !== 'bonding_masters')
      .map((name) => [name, describe(host, name, addresses)] as const);
    if (interfaces.length === 0) return notEligible('no network interface other than loopback');
    return { kind: 'data', data: Object.fromEntries(interfaces) };
  },
});

function describe(host: Host, name: string, addresses: readonly InterfaceAddress[]) {
  const own = addresses.filter((address) => address.interface === name);
  const directory = `/sys/class/net/${name}`;
  const carrier = numberIn(host, `${directory}/carrier`);
  const isPort = host.exists(`${directory}/device`) && !isWireless(host, directory);
  const isBonded = isPort && host.exists(`${directory}/bonding_slave`);
  return {
    state: host.tryText(`${directory}/operstate`)?.trim(),
    carrier: carrier === undefined ? undefined : carrier === 1,
    carrier_changes: numberIn(host, `${directory}/carrier_changes`),
    mac: host.tryText(`${directory}/address`)?.trim() || own[0]?.mac,
    mtu: numberIn(host, `${directory}/mtu`),
    speed: speedOf(host, directory),
    addresses: own.map(({ address, netmask }) => `${address}/${prefixLength(netmask)}`),
    name: name === name.toLowerCase() ? undefined : name,
    in_use: isPort ? carrier === 1 && isConfigured(host, name, addresses) : undefined,
    bond_carrier: isBonded ? numberIn(host, `${directory}/master/carrier`) === 1 : undefined,
  };
}

/** A radio loses its carrier in normal use. */
function isWireless(host: Host, directory: string): boolean {
  return /^DEVTYPE=w[lw]an$/m.test(host.tryText(`${directory}/uevent`) ?? '');
}

/** The 16-bit and 32-bit values for an unknown speed. */
const SPEEDS_UNKNOWN = new Set([0xffff, 0xffff_ffff]);

/** Skips virtual interfaces, because the query takes a global networking lock. */
function speedOf(host: Host, directory: string): number | undefined {
  if (!host.exists(`${directory}/device`)) return undefined;
  const speed = numberIn(host, `${directory}/speed`);
  return speed === undefined || speed <= 0 || SPEEDS_UNKNOWN.has(speed) ? undefined : speed;
}

/** `undefined` as well where the file cannot be read because the interface is down. */
function numberIn(host: Host, path: string): number | undefined {
  const text = host.tryText(path)?.trim();
  if (text === undefined || text === '') return undefined;
  const number = Number(text);
  return Number.isFinite(number) ? number : undefined;
}

/** @param netmask such as `255.255.255.0` or `ffff:ffff:ffff:ffff::` */
export function prefixLength(netmask: string): number {
  const radix = netmask.includes(':') ? 16 : 10;
  const parts = netmask.split(radix === 16 ? ':' : '.');
  return parts.reduce((length, part) => length + ones(Number.parseInt(part || '0', radix)), 0);
}

function ones(number: number): number {
  return number.toString(2).replaceAll('0', '').length;
}
