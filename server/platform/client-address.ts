import type { IncomingMessage } from 'node:http';
import { type AddressRange, isWithin, parseAddress } from './address-range';

/** The internal header for the client address. Incoming values are stripped. */
export const CLIENT_ADDRESS_HEADER = 'x-opsbro-client';

const FORWARDED_HEADER = 'x-forwarded-for';
/** The maximum proxy chain length. Longer chains are assumed to be forged. */
const HOPS_MAX = 16;

/** Where a request comes from, in the form `192.0.2.7` or `2001:db8::7`. */
export type ClientAddress = (request: IncomingMessage) => string;

/**
 * The socket's peer, or the client behind a trusted proxy. The header is read from the end, because
 * only entries added by trusted proxies are reliable.
 * @param trusted the proxy addresses, if any
 */
export function createClientAddress(trusted: readonly AddressRange[]): ClientAddress {
  const isTrusted = (address: string) => trusted.some((range) => isWithin(address, range));

  return ({ headers, socket }) => {
    let address = plain(socket.remoteAddress ?? '');
    const forwarded = String(headers[FORWARDED_HEADER] ?? '').split(',');
    for (const claimed of forwarded.reverse().slice(0, HOPS_MAX)) {
      if (!isTrusted(address) || parseAddress(claimed.trim()) === undefined) break;
      address = plain(claimed.trim());
    }
    return address;
  };
}

function plain(address: string): string {
  return parseAddress(address)?.toString() ?? address;
}
