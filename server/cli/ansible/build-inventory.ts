import { BlockList, isIP } from 'node:net';
import { grouped } from '@/common/base/grouped';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { nameGroups, nameHosts } from './inventory-names';
import type { FleetNode } from './read-fleet';

/** Ansible evaluates any other string from an inventory script as a template, on the controller. */
interface LiteralText {
  readonly __ansible_unsafe: string;
}

type HostVariables = Readonly<Record<string, LiteralText | readonly LiteralText[]>>;

export interface AnsibleInventory {
  readonly groups: Readonly<Record<string, { readonly hosts: readonly string[] }>>;
  readonly hosts: ReadonlyMap<string, HostVariables>;
}

const FLEET_GROUP = 'opsbro';

/** @param withAddress whether to set `ansible_host` */
export function buildInventory(
  nodes: readonly FleetNode[],
  withAddress: boolean,
): AnsibleInventory {
  const groupNames = nameGroups(new Set([FLEET_GROUP, ...nodes.flatMap(listGroups).sort()]));
  const hosts = [...nameHosts(nodes, groupNames.values())];
  const members = grouped(
    hosts.flatMap(([host, node]) => listGroups(node).map((group) => ({ host, group }))),
    ({ group }) => group,
  );
  return {
    groups: Object.fromEntries(
      [...groupNames].map(([group, name]) => [
        name,
        { hosts: (members.get(group) ?? []).map(({ host }) => host) },
      ]),
    ),
    hosts: new Map(hosts.map(([host, node]) => [host, hostVariables(node, withAddress)])),
  };
}

function listGroups({ memberOf, groups, zone, services }: FleetNode): string[] {
  return [
    FLEET_GROUP,
    `zone_${zone || DEFAULT_ZONE}`,
    ...memberOf.map((name) => `group_${name}`),
    ...groups.map((name) => `assigned_${name}`),
    ...services.map((name) => `service_${name}`),
  ];
}

function hostVariables(node: FleetNode, withAddress: boolean): HostVariables {
  const address = withAddress ? chooseAddress(node) : undefined;
  return {
    ...(address !== undefined && { ansible_host: literal(address) }),
    opsbro_id: literal(node.id),
    opsbro_name: literal(node.name),
    opsbro_hostname: literal(node.hostname),
    opsbro_zone: literal(node.zone || DEFAULT_ZONE),
    opsbro_health: literal(node.health.state),
    opsbro_os: literal(node.os ?? ''),
    opsbro_agent_version: literal(node.agentVersion),
    opsbro_addresses: node.addresses.map(literal),
    opsbro_groups: node.memberOf.map(literal),
    opsbro_services: node.services.map(literal),
  };
}

function literal(text: string): LiteralText {
  return { __ansible_unsafe: text };
}

/** Behind NAT, a proxy or a relay, the connection's address is not the node's. */
function chooseAddress({ addresses, lastAddress }: FleetNode): string | undefined {
  const usable = addresses.filter(isRemoteAddress);
  return usable.includes(lastAddress) ? lastAddress : usable[0];
}

/** Addresses at which the controller would reach itself. */
const LOCAL_ADDRESSES = new BlockList();
LOCAL_ADDRESSES.addSubnet('127.0.0.0', 8);
LOCAL_ADDRESSES.addAddress('0.0.0.0');
LOCAL_ADDRESSES.addRange('::', '::1', 'ipv6');

function isRemoteAddress(address: string): boolean {
  const family = isIP(address);
  return family !== 0 && !LOCAL_ADDRESSES.check(address, family === 4 ? 'ipv4' : 'ipv6');
}
