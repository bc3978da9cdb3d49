import ipaddr from 'ipaddr.js';

type Address = ipaddr.IPv4 | ipaddr.IPv6;
export type AddressRange = readonly [network: Address, bits: number];

/** Parses `10.0.0.0/8`, `2001:db8::/32` or a single address; `undefined` if invalid. */
export function parseAddressRange(text: string): AddressRange | undefined {
  const [address = '', bits, more] = text.split('/');
  const network = parseAddress(address);
  if (network === undefined || more !== undefined) return undefined;
  const bitsMax = network.kind() === 'ipv4' ? 32 : 128;
  if (bits === undefined) return [network, bitsMax];
  return /^\d{1,3}$/.test(bits) && Number(bits) <= bitsMax ? [network, Number(bits)] : undefined;
}

/** @param address a socket address, possibly IPv4-mapped IPv6 */
export function isWithin(address: string, range: AddressRange): boolean {
  const found = parseAddress(address);
  const [network, bits] = range;
  if (found === undefined || found.kind() !== network.kind()) return false;
  return found.match(network, bits);
}

/** Unwraps IPv4-mapped addresses and strips the zone. */
export function parseAddress(text: string): Address | undefined {
  const bare = text.split('%', 1)[0] ?? '';
  // Accept only dotted quads. Some parsers allow `10.1` and `0x7f000001`, but these are likely
  // typos.
  const isPlain = bare.includes(':')
    ? ipaddr.IPv6.isValid(bare)
    : ipaddr.IPv4.isValidFourPartDecimal(bare);
  return isPlain ? ipaddr.process(bare) : undefined;
}

/** Identifies a client. IPv6 uses the /64 prefix, because one client can hold a whole network. */
export function networkOf(address: string): string {
  const found = parseAddress(address);
  if (found === undefined || found.kind() === 'ipv4') return address.slice(0, 64);
  return Buffer.from(found.toByteArray().slice(0, 8)).toString('hex');
}
