import { isIP } from 'node:net';
import ipaddr from 'ipaddr.js';
import { withoutDraining } from '@/common/fleet/patch';
import { decideMembers, dnsName, type ServiceTarget } from '@/common/fleet/service-members';
import type { CatalogNode, CatalogService } from './service-catalog';

export interface NameEntry {
  /** Healthy nodes only. A name without any exists and has no records. */
  nodes: Set<CatalogNode>;
  /** A role with a member whose health is not known yet. */
  isPending: boolean;
  /** Port of its SRV records. `gossip` stands for each node's gossip port. */
  port: number | 'gossip' | undefined;
  /** For a service: where each of its nodes serves. Otherwise the nodes' own addresses apply. */
  targets?: Map<CatalogNode, readonly ServiceTarget[]>;
}

type Candidate = CatalogService & { readonly node: CatalogNode };

/** Every name that the server is authoritative for, in lower case and without the final dot. */
export class NameTable {
  readonly domain: string;
  readonly names = new Map<string, NameEntry>();
  /** The names of nodes, groups, roles, services and zones, without their mere parents. */
  readonly published = new Map<string, NameEntry>();
  /** Node names by reverse name, such as `7.2.0.192.in-addr.arpa`. */
  readonly pointers = new Map<string, string[]>();
  readonly #candidates = new Map<NameEntry, Candidate[]>();

  constructor(catalog: readonly CatalogNode[], domain: string, ports: ReadonlyMap<string, number>) {
    this.domain = domain;
    this.#entry(domain);
    for (const node of catalog) {
      this.#addNames(node, ports);
      if (node.isUp) this.#addPointers(node);
    }
    for (const entry of this.names.values())
      entry.nodes = new Set(withoutDraining([...entry.nodes], ({ member }) => member.groups));
    for (const [entry, candidates] of this.#candidates) this.#addMembers(entry, candidates);
  }

  /** The name of one address, for an SRV record whose service does not use all of its node's. */
  addressName(address: string): string {
    return `${Buffer.from(ipaddr.parse(address).toByteArray()).toString('hex')}.addr.${this.domain}`;
  }

  #addMembers(entry: NameEntry, candidates: readonly Candidate[]): void {
    entry.isPending = candidates.some(({ isPending }) => isPending);
    entry.targets = new Map();
    for (const { node, targets, excludedBy } of decideMembers(candidates)) {
      if (excludedBy !== null) continue;
      entry.nodes.add(node);
      entry.targets.set(node, [...(entry.targets.get(node) ?? []), ...targets]);
      for (const { address } of targets) {
        const own = this.#entry(this.addressName(address));
        own.nodes = new Set([node]);
        own.targets = new Map([[node, [{ address, port: null }]]]);
      }
    }
  }

  #addNames(node: CatalogNode, ports: ReadonlyMap<string, number>): void {
    const { id, name, hostname, zone, groups, roles } = node.member;
    const scopes = ['', '.local', ...[dnsName(zone) ?? []].flat().map((label) => `.${label}`)];
    const add = (given: string, kind: string, isListed: boolean, port: NameEntry['port']) => {
      const label = dnsName(given);
      return (label === undefined ? [] : scopes).map((scope) => {
        const fullName = `${label}.${kind}${scope}.${this.domain}`;
        const entry = this.#entry(fullName);
        this.published.set(fullName, entry);
        entry.port ??= port;
        if (isListed) entry.nodes.add(node);
        return entry;
      });
    };
    for (const alias of [id, name, hostname]) {
      // The original calls this kind `name`.
      for (const kind of ['node', 'name']) add(alias, kind, node.isUp, 'gossip');
    }
    for (const group of groups) add(group, 'group', node.isHealthy, ports.get(group));
    for (const service of node.services) {
      const port = ports.get(service.id);
      const asRole = roles.includes(service.id) ? add(service.id, 'role', false, port) : [];
      for (const entry of [...add(service.name, 'service', false, port), ...asRole]) {
        const candidates = this.#candidates.get(entry) ?? [];
        candidates.push({ ...service, node });
        this.#candidates.set(entry, candidates);
      }
    }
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

function reverseName(address: string): string {
  const bytes = ipaddr.parse(address).toByteArray();
  if (bytes.length === 4) return `${bytes.reverse().join('.')}.in-addr.arpa`;
  return `${[...Buffer.from(bytes).toString('hex')].reverse().join('.')}.ip6.arpa`;
}
