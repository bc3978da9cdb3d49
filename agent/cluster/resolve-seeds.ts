import { isIP } from 'node:net';
import { parseSocketAddress, socketAddressText } from '@/agent/config/socket-address';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { GOSSIP_PORT } from '@/common/fleet/member';

/** The addresses of a name; empty or throwing when it has none. */
export type Resolve = (name: string) => Promise<readonly string[]>;

const ADDRESSES_MAX = 8;

/**
 * Resolves a seed such as `192.0.2.7` or `db-1.example.org:6768` to addresses with ports.
 * @param defaultPort used if the seed has no port
 * @returns empty for an invalid address or unresolvable name
 */
export async function addressesOf(
  text: string,
  resolve: Resolve,
  defaultPort = GOSSIP_PORT,
): Promise<readonly string[]> {
  const address = parseSocketAddress(text);
  if (address === undefined) return [];
  const port = address.port ?? defaultPort;
  if (isIP(address.host) !== 0) return [socketAddressText(address.host, port)];
  const hosts = await resolve(address.host);
  return hosts.slice(0, ADDRESSES_MAX).map((host) => socketAddressText(host, port));
}

/** The distinct resolved seeds. Failures are reported and skipped. */
export async function resolveSeeds(
  seeds: readonly string[],
  resolve: Resolve,
  log: Log,
): Promise<readonly string[]> {
  const found = await Promise.all(
    seeds.map(async (seed) => {
      try {
        return await addressesOf(seed, resolve);
      } catch (error) {
        log.warn('failed to resolve a seed', { seed, reason: messageOf(error) });
        return [];
      }
    }),
  );
  return [...new Set(found.flat())];
}
