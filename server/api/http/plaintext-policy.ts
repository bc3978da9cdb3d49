import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { type AddressRange, isWithin, parseAddress } from '@/server/platform/address-range';

/** Whether a request's connection is safe from eavesdropping. */
export type PlaintextPolicy = (request: IncomingMessage) => boolean;

/**
 * Allows plaintext only from local socket peers. For a trusted proxy, `X-Forwarded-Proto` decides.
 * A request from its address without forwarding headers comes from another program on that host,
 * such as its agent.
 * @param trusted the proxy addresses, if any
 */
export function createPlaintextPolicy(trusted: readonly AddressRange[]): PlaintextPolicy {
  return ({ headers, socket }) => {
    const peer = socket.remoteAddress ?? '';
    const proto = headers['x-forwarded-proto'];
    const isForwarded = proto !== undefined || headers['x-forwarded-for'] !== undefined;
    if (isForwarded && trusted.some((range) => isWithin(peer, range)))
      return isForwardedHttps(proto);
    return socket instanceof TLSSocket || parseAddress(peer)?.range() === 'loopback';
  };
}

/** Each proxy in a chain may append a value. */
function isForwardedHttps(proto: string | readonly string[] | undefined): boolean {
  const words = String(proto ?? '').split(',');
  return words.every((word) => /^(https|wss)$/i.test(word.trim()));
}
