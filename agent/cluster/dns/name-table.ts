import { isIP } from 'node:net';
import ipaddr from 'ipaddr.js';
import { withoutDraining } from '@/common/fleet/patch';
import type { CatalogNode } from './service-catalog';

export interface NameEntry {
  /** Healthy nodes only. A name without any exists and has no records. */
  nodes: Set<CatalogNode>;
  /** A role with a member whose health is not known yet. */
  isPending: boolean;
  /** Port of its SRV records. `gossip` stands for each node's gossip port. */
  port: number | 'gossip' | undefined;
}

/** Every name that the server is authoritative for, in lower case and without the final dot. */
export class NameTable {
  readonly domain: string;
  readonly names = new Map<string, NameEntry>();
  /** Node names by reverse name, such as `7.2.0.192.in-addr.arpa`. */
  readonly pointers = new Map<string, string[]>();

  constructor(catalog: readonly CatalogNode[], domain: string, ports: ReadonlyMap<string, number>) {
    this.domain = domain;
    this.#entry(domain);
    for (const node of catalog) {
      this.#addNames(node, ports);
      if (node.isUp) this.#addPointers(node);
    }
    for (const entry of this.names.values())
      entry.nodes = new Set(withoutDraining([...entry.nodes], ({ member }) => member.groups));
  }

  #addNames(node: CatalogNode, ports: ReadonlyMap<string, number>): void {
    const { id, name, hostname, zone, groups, roles } = node.member;
    const scopes = ['', '.local', ...[dnsName(zone) ?? []].flat().map((label) => `.${label}`)];
    const add = (given: string, kind: string, isListed: boolean, port: NameEntry['port']) => {
      const label = dnsName(given);
      for (const scope of label === undefined ? [] : scopes) {
        const entry = this.#entry(`${label}.${kind}${scope}.${this.domain}`);
        entry.port ??= port;
        entry.isPending ||= kind === 'role' && node.isPending;
        if (isListed) entry.nodes.add(node);
      }
    };
    for (const alias of [id, name, hostname]) {
      // The original calls this kind `name`.
      for (const kind of ['node', 'name']) add(alias, kind, node.isUp, 'gossip');
    }
    for (const group of groups) add(group, 'group', node.isHealthy, ports.get(group));
    for (const role of roles) add(role, 'role', node.passingRoles.includes(role), ports.get(role));
    add(zone, 'zone', node.isHealthy, 'gossip');
  }

  #addPointers({ member, addresses }: CatalogNode): void {
    const target = `${dnsName(member.name) ?? member.id}.node.${this.domain}`;
    for (const reverse of addresses.filter(isIP).map(reverseName)) {
      this.pointers.set(reverse, [...(this.pointers.get(reverse) ?? []), target]);
    }
  }

  /** Also creates the parents: NXDOMAIN for one would deny every name below it (RFC 8020). */
  #entry(name: string): NameEntry {
    let entry = this.names.get(name);
    if (entry === undefined) {
      entry = { nodes: new Set(), isPending: false, port: undefined };
      this.names.set(name, entry);
      if (name !== this.domain) this.#entry(name.slice(name.indexOf('.') + 1));
    }
    return entry;
  }
}

/** `debian::12` becomes `debian-12`. Undefined if the result is not a valid name. */
function dnsName(name: string): string | undefined {
  const converted = name.toLowerCase().replace(/[^a-z0-9_.-]+/g, '-');
  const isValid = converted.split('.').every(({ length }) => length > 0 && length < 64);
  return isValid && converted.length <= 128 ? converted : undefined;
}

function reverseName(address: string): string {
  const bytes = ipaddr.parse(address).toByteArray();
  if (bytes.length === 4) return `${bytes.reverse().join('.')}.in-addr.arpa`;
  return `${[...Buffer.from(bytes).toString('hex')].reverse().join('.')}.ip6.arpa`;
}
