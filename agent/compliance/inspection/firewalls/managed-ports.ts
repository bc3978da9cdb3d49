import { truncationOf } from '@/agent/collectors/service/program-output';
import {
  COMPLIANT,
  deferredFinding,
  type Finding,
  joinFindings,
  unverifiedFinding,
} from '../../definitions/define-rule-type';
import type { MachineView } from '../machine-view';
import { failureOf } from '../program-answers';
import { FIREWALL_MANAGERS, type FirewallManager } from './firewall-managers';
import type { PortOpening } from './port-opening';
import {
  type Chains,
  chainsOf,
  hasPort,
  type Packet,
  type Trace,
  tracePacket,
} from './trace-packet';

/** Lists the chains whose names match $3, so that a large table fits the output limit. */
const LIST_CHAINS = String.raw`table=$(nft --stateless --terse list table "$1" "$2") || exit 1
if [ "$2" = firewalld ] && nft list table inet firewalld_policy_drop >/dev/null 2>&1; then
  echo 'it drops all packets, as in panic mode or during a reload' >&2; exit 1
fi
printf '%s\n' "$table" | awk -v names="$3" '/^\t[a-z]/ { shown = $1 == "chain" && $2 ~ names } shown'`;

/** Networks of containers and virtual machines, which have zones of their own. */
const GUEST_INTERFACE = /^(?:docker|br-|virbr|podman|cni|lx[cd]br|incusbr|veth|cali|flannel)/;

/** With the column of the interface. IPv6 is the fallback, because even a tap device has a route. */
const ROUTE_TABLES = [
  ['/proc/1/net/route', /(?<=\n)\S+/g],
  ['/proc/1/net/ipv6_route', /\S+$/gm],
] as const;

interface TracedPacket extends Trace {
  readonly packet: Packet;
  /** The rule's port or range that contains the packet's. */
  readonly ports: string;
}

/**
 * Whether firewalld and ufw admit what a rule accepts. A packet must pass every table, so accepting
 * it in one does not open the port.
 * @returns `undefined` if neither is active
 */
export async function managedPortsFinding(
  opening: PortOpening,
  machine: MachineView,
): Promise<Finding | undefined> {
  const findings: Finding[] = [];
  for (const manager of FIREWALL_MANAGERS) {
    if ((await machine.files.facts(manager.sign)) === undefined) continue;
    const chains = await readChains(manager, opening.isIpv6, machine);
    if (typeof chains === 'string') findings.push(unverified(manager, chains));
    else if (chains !== undefined) {
      const traces = await tracesOf(opening, manager.baseChain, chains, machine);
      findings.push(findingOf(traces, opening, manager));
    }
  }
  return findings.length === 0 ? undefined : joinFindings(findings);
}

/** @returns `undefined` if it is inactive, or why its rules are unknown */
async function readChains(
  manager: FirewallManager,
  isIpv6: boolean,
  machine: MachineView,
): Promise<Chains | string | undefined> {
  const words = ['sh', '-c', LIST_CHAINS, 'sh', ...manager.table(isIpv6), manager.inputChains];
  const exit = await machine.ask(words, { isPrivileged: true });
  if (exit.is === 'failed') return exit.reason;
  if (exit.code !== 0 && !/No such file|not found/.test(exit.stderr)) return failureOf(exit);
  const truncation = truncationOf(exit.stdout);
  const chains = chainsOf(exit.stdout);
  if ([...chains.keys()].some((name) => manager.ownChain.test(name))) return truncation ?? chains;
  if (!(await manager.isActive(machine))) return undefined;
  return truncation ?? 'nft does not list its rules, as with the iptables backend';
}

async function tracesOf(
  { protocols, ports: ranges, sources, interfaces, isIpv6 }: PortOpening,
  baseChain: string,
  chains: Chains,
  machine: MachineView,
): Promise<TracedPacket[]> {
  // Within a range, the verdict can only change at a port that a rule names.
  const edges = [...chains.values()]
    .flat()
    .flatMap((rule) => /dport (?:\{[^}]*\}|\S+)/.exec(rule)?.[0].match(/\d+/g) ?? [])
    .flatMap((port) => [Number(port), Number(port) + 1]);
  const samples = ranges.flatMap((ports) =>
    [...new Set([Number.parseInt(ports, 10), ...edges])]
      .filter((port) => hasPort(ports, port))
      .map((port) => ({ ports, port })),
  );
  const names = interfaces.length > 0 ? interfaces : await ownInterfaces(machine);
  const clients = names.flatMap((interfaceName) =>
    (sources.length > 0 ? sources : [undefined]).map((source) => ({ interfaceName, source })),
  );
  return clients
    .flatMap((client) => protocols.map((protocol) => ({ ...client, protocol, isIpv6 })))
    .flatMap((connection) =>
      samples.map(({ ports, port }) => {
        const packet = { ...connection, port };
        return { ...tracePacket(packet, baseChain, chains), packet, ports };
      }),
    );
}

/** The interfaces that have a route. Without any, one that belongs to the default zone. */
async function ownInterfaces({ files }: MachineView): Promise<string[]> {
  for (const [file, column] of ROUTE_TABLES) {
    const names = [...new Set((await files.text(file))?.match(column) ?? [])].filter(
      (name) => !['lo', '*'].includes(name) && !GUEST_INTERFACE.test(name),
    );
    if (names.length > 0) return names;
  }
  return [''];
}

function findingOf(
  traces: readonly TracedPacket[],
  { isNarrower }: PortOpening,
  manager: FirewallManager,
): Finding {
  const see = `see "${manager.list}"`;
  if (traces.length === 0) return unverified(manager, `the rule does not list its ports; ${see}`);
  const blocked = traces.filter(({ verdict }) => verdict === 'blocked');
  const unknown = traces.find(({ verdict }) => verdict === 'unknown');
  if (blocked.length === 0)
    return unknown ? unverified(manager, `it depends on "${unknown.rule}"`) : COMPLIANT;
  // A command would open the port to more clients than the rule does.
  if (isNarrower) return unverified(manager, `it does not admit every client; ${see}`);
  const names = new Set(blocked.map(({ ports, packet }) => `${ports}/${packet.protocol}`));
  const what = `port ${[...names].join(', ')} in ${manager.name}`;
  const differences = [{ what, expected: 'open', found: 'blocked' }];
  const denial = blocked.find(({ rule }) => rule.includes(' dport '))?.rule;
  if (denial !== undefined)
    return deferredFinding(differences, `remove the rule "${denial}" from ${manager.name}; ${see}`);
  const commands = blocked.map(({ packet, ports, chains }) => manager.allow(packet, ports, chains));
  const line = [...new Set(commands), ...manager.reload].join(' && ');
  return deferredFinding(differences, `${manager.name} blocks the port; run "${line}"`);
}

function unverified({ name }: FirewallManager, reason: string): Finding {
  return unverifiedFinding(`that ${name} admits the port`, reason);
}
