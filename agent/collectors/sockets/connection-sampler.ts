import { setImmediate } from 'node:timers/promises';
import { isLoopbackEndpoint } from '@/common/fleet/service-members';
import {
  CLOSED_VISIBLE_MS,
  type ConnectionQuery,
  type ConnectionSample,
  type Flow,
  SAMPLE_LIMITS,
} from '@/common/monitoring/connection-sample';
import type { Host } from '../host';
import { AgentPorts } from './agent-ports';
import { isBigEndian, parseAddress, withoutIpv4Mapping } from './socket-address';
import { TableCursor } from './table-cursor';

/** Per table and sample. A host with more connections is covered by consecutive samples. */
export const SAMPLE_LINES = 800;

/**
 * To list a short table, the kernel still visits every socket of the other address family. Beside a
 * long table, it is therefore read only in one of this many samples.
 */
const SHORT_TABLE_EVERY = 3;

const ESTABLISHED: ReadonlySet<string> = new Set(['01']);
/** Also the states of a closing connection, from FIN_WAIT1 to CLOSING. */
const CONNECTED: ReadonlySet<string> = new Set(['01', '04', '05', '06', '08', '09', '0B']);

/** By `SOURCE ADDRESS:PORT`. Addresses stay in hexadecimal until they are selected. */
type SourcePorts = Map<string, number[]>;

/** Samples the host's TCP connections to services. Each sample reads a bounded number of lines. */
export class ConnectionSampler {
  readonly #host: Host;
  readonly #agentPorts: AgentPorts;
  readonly #tables: readonly TableCursor[];
  #samples = 0;
  #reading: Promise<string[]> | undefined;

  constructor(host: Host) {
    this.#host = host;
    this.#agentPorts = new AgentPorts(() => host.nowMs());
    this.#tables = ['/proc/net/tcp', '/proc/net/tcp6'].map((path) => new TableCursor(host, path));
  }

  /** Call before the agent opens a connection. */
  start(): void {
    this.#agentPorts.start();
  }

  async stop(): Promise<void> {
    this.#agentPorts.stop();
    await this.#reading?.catch(() => undefined);
    for (const table of this.#tables) await table.close();
  }

  /** @throws {HostFileError} */
  async sample(query: ConnectionQuery): Promise<ConnectionSample> {
    const { recordedMs } = this.#agentPorts;
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined;
    });
    const lines = await this.#reading;
    // Until then, a closed connection may be one of the agent's previous process.
    const states = recordedMs < CLOSED_VISIBLE_MS ? ESTABLISHED : CONNECTED;
    const { outgoing, incoming } = groupConnections(lines, states, query);
    const agentPorts = this.#agentPorts.recent();
    const addresses = this.#host.addresses().map(({ address }) => address);
    const isLocal = ({ source, address }: Flow): boolean =>
      source === address || isLoopbackEndpoint({ address: source }) || addresses.includes(source);
    const flowsOf = (found: SourcePorts): Flow[] =>
      busiestFlows(found, isBigEndian(this.#host.arch)).flatMap((flow) => {
        const sourcePorts = flow.sourcePorts
          .filter((port) => !(agentPorts.has(port) && isLocal(flow)))
          .slice(0, SAMPLE_LIMITS.sourcePorts);
        return sourcePorts.length === 0 ? [] : { ...flow, sourcePorts };
      });
    return {
      outgoing: flowsOf(outgoing),
      incoming: flowsOf(incoming),
      addresses: addresses.slice(0, SAMPLE_LIMITS.addresses),
      agentPorts: query.sourcePorts.filter((port) => agentPorts.has(port)),
      recordedMs,
    };
  }

  async #read(): Promise<string[]> {
    const lines: string[] = [];
    const midway = this.#tables.filter(({ isMidway }) => isMidway);
    const readsAll = this.#samples++ % SHORT_TABLE_EVERY === 0 || midway.length === 0;
    for (const table of readsAll ? this.#tables : midway)
      lines.push(...(await table.next(SAMPLE_LINES)));
    // The kernel lists a new connection before its `connect` event records the port.
    await setImmediate();
    return lines;
  }
}

/** @param lines such as `7: 0100007F:A3F2 0100007F:18EB 01 …`; others are skipped */
function groupConnections(
  lines: readonly string[],
  states: ReadonlySet<string>,
  query: ConnectionQuery,
): { outgoing: SourcePorts; incoming: SourcePorts } {
  const [remotePorts, localPorts] = [new Set(query.remotePorts), new Set(query.localPorts)];
  const outgoing: SourcePorts = new Map();
  const incoming: SourcePorts = new Map();
  for (const line of lines) {
    const [, local = '', remote = '', state = ''] = line.trimStart().split(' ', 4);
    if (!states.has(state)) continue;
    if (remotePorts.has(portOf(remote))) addConnection(outgoing, local, remote);
    if (localPorts.has(portOf(local))) addConnection(incoming, remote, local);
  }
  return { outgoing, incoming };
}

function addConnection(found: SourcePorts, from: string, to: string): void {
  const key = `${from.slice(0, -5)} ${to}`;
  const ports = found.get(key);
  if (ports === undefined) found.set(key, [portOf(from)]);
  else ports.push(portOf(from));
}

function portOf(socket: string): number {
  return Number.parseInt(socket.slice(-4), 16);
}

/** On a public server, nodes tend to have more connections than visitors do. */
function busiestFlows(found: SourcePorts, bigEndian: boolean): Flow[] {
  const parsed = new Map<string, string | undefined>();
  const parse = (hex: string): string | undefined => {
    if (!parsed.has(hex)) parsed.set(hex, parseAddress(hex, bigEndian));
    return parsed.get(hex);
  };
  return [...found]
    .sort((one, other) => other[1].length - one[1].length)
    .slice(0, SAMPLE_LIMITS.flows)
    .flatMap(([key, sourcePorts]) => {
      const [from = '', to = ''] = key.split(/[ :]/);
      const [source, address] = [parse(from), parse(to)];
      if (source === undefined || address === undefined) return [];
      return {
        source: withoutIpv4Mapping(source),
        sourcePorts: sourcePorts.filter((port) => port > 0),
        address: withoutIpv4Mapping(address),
        port: portOf(key),
      };
    });
}
