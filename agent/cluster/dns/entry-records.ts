import { isIP } from 'node:net';
import { grouped } from '@/common/base/grouped';
import type { NameEntry, NameTable } from './name-table';
import type { CatalogNode } from './service-catalog';

export interface SrvTarget {
  /** A name with A or AAAA records. */
  readonly target: string;
  readonly port: number;
  readonly addresses: readonly string[];
}

/** The addresses that a name has for one of its nodes. */
export function addressesOf({ targets }: NameEntry, node: CatalogNode): string[] {
  return targets?.get(node)?.map(({ address }) => address) ?? ownAddresses(node);
}

/** A port in `dns.ports` replaces the one that the node announces. */
export function srvTargets(table: NameTable, entry: NameEntry, node: CatalogNode): SrvTarget[] {
  const own = ownAddresses(node);
  const targets = entry.targets?.get(node) ?? own.map((address) => ({ address, port: null }));
  const configured = entry.port === 'gossip' ? node.gossipPort : entry.port;
  return [...grouped(targets, ({ port }) => configured ?? port)].flatMap(([port, some]) => {
    if (port === null) return [];
    const addresses = [...new Set(some.map(({ address }) => address))];
    // The node's name has no records while its agent restarts.
    const isWholeNode = node.isUp && addresses.toSorted().join() === own.toSorted().join();
    if (isWholeNode) return { target: `${node.member.id}.node.${table.domain}`, port, addresses };
    return addresses.map((one) => ({ target: table.addressName(one), port, addresses: [one] }));
  });
}

/** The node's preferred IPv4 and IPv6 address. */
function ownAddresses({ addresses }: CatalogNode): string[] {
  return [4, 6].flatMap((family) => addresses.find((address) => isIP(address) === family) ?? []);
}
