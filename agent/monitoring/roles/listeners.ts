import type { Host } from '@/agent/collectors/host';
import { processesOf } from '@/agent/collectors/service/running-programs';
import { isBigEndian, withoutIpv4Mapping } from '@/agent/collectors/sockets/socket-address';
import { socketLines } from '@/agent/collectors/sockets/socket-lines';
import { socketHolders } from '@/agent/collectors/sockets/socket-owners';
import { LISTENING, parseSocketLine, stateOf } from '@/agent/collectors/sockets/socket-table';
import {
  ENDPOINTS_MAX,
  isLoopbackEndpoint,
  type ServiceEndpoint,
} from '@/common/fleet/service-members';

export interface Listener extends ServiceEndpoint {
  /** Empty if the agent cannot see its owner. */
  readonly program: string;
}

/** What identifies the sockets of one service. */
export interface SocketSigns {
  /** In order of preference. */
  readonly ports: readonly number[];
  /** Empty for any. */
  readonly programs: readonly string[];
}

export interface ListenerQuery {
  /** A restart of one of them makes the last reading outdated. */
  readonly programs: readonly string[];
  /** So does a change of this text. */
  readonly mark: string;
  readonly ageMsMax: number;
}

/** The kernel truncates process names. */
const PROGRAM_LENGTH = 15;

/** These listen on behalf of another program. */
const FORWARDERS = [
  '',
  'systemd',
  'docker-proxy',
  'conmon',
  'rootlessport',
  'rootlesskit',
  'pasta',
];

/** The host's listening TCP sockets. A reading costs milliseconds, so it is repeated only if due. */
export class Listeners {
  readonly #host: Host;
  #programs: ReadonlyMap<string, string> = new Map();
  #last: { readonly mark: string; readonly atMs: number; readonly all: Listener[] } | undefined;

  constructor(host: Host) {
    this.#host = host;
  }

  /** @returns undefined on a system without `/proc/net` */
  async read({
    programs,
    mark,
    ageMsMax,
  }: ListenerQuery): Promise<readonly Listener[] | undefined> {
    const host = this.#host;
    if (!host.exists('/proc/net/tcp')) return undefined;
    const firstPids = programs.map((name) =>
      Math.min(...processesOf(host, [name.slice(0, PROGRAM_LENGTH)]).map(Number)),
    );
    const now = { mark: `${mark} ${firstPids}`, atMs: host.nowMs() };
    if (this.#last?.mark !== now.mark || now.atMs - this.#last.atMs >= ageMsMax)
      this.#last = { ...now, all: await this.#readSockets().catch((error) => this.#lastOr(error)) };
    return this.#last.all;
  }

  /** A failed reading must not withdraw every service of the node. */
  #lastOr(error: unknown): Listener[] {
    if (this.#last === undefined) throw error;
    return this.#last.all;
  }

  async #readSockets(): Promise<Listener[]> {
    const host = this.#host;
    const isListening = (line: string): boolean => stateOf(line) === LISTENING;
    const sockets = [
      ...(await socketLines(host, '/proc/net/tcp', isListening)),
      ...(await socketLines(host, '/proc/net/tcp6', isListening)),
    ].flatMap((line) => parseSocketLine(line, isBigEndian(host.arch)) ?? []);
    const known = this.#programs;
    const added = new Set(sockets.map(({ inode }) => inode).filter((inode) => !known.has(inode)));
    const pids = added.size === 0 ? undefined : (await socketHolders(host, added)).pids;
    const programOf = (inode: string): string => {
      const pid = pids?.get(inode);
      return known.get(inode) ?? (pid && host.tryText(`/proc/${pid}/comm`)?.trim()) ?? '';
    };
    this.#programs = new Map(sockets.map(({ inode }) => [inode, programOf(inode)]));
    return sockets.map(({ address, port, inode }) => ({
      address: withoutIpv4Mapping(address),
      port,
      program: this.#programs.get(inode) ?? '',
    }));
  }
}

/**
 * The sockets of a service's one port: a declared port if its programs listen there, else their
 * lowest. Among those, a port that other nodes can reach is preferred.
 */
export function findEndpoints(
  all: readonly Listener[],
  { ports, programs }: SocketSigns,
): ServiceEndpoint[] {
  // A link-local address is useless without its interface.
  const usable = all.filter(({ address }) => !/^fe[89ab]\w:/.test(address));
  const names = programs.map((name) => name.slice(0, PROGRAM_LENGTH));
  const own = usable.filter(({ program }) => names.includes(program));
  const onDeclaredPorts = (some: readonly Listener[]): Listener[] =>
    ports.flatMap((port) => some.filter((listener) => listener.port === port));
  const forwarded = usable.filter(({ program }) => !names.length || FORWARDERS.includes(program));
  const candidates =
    [
      onDeclaredPorts(own),
      own.toSorted((one, other) => one.port - other.port),
      onDeclaredPorts(forwarded),
    ].find(({ length }) => length > 0) ?? [];
  const { port = 0 } = candidates.find((one) => !isLoopbackEndpoint(one)) ?? candidates[0] ?? {};
  const addresses = candidates.filter((one) => one.port === port).map(({ address }) => address);
  return [...new Set(addresses)]
    .sort()
    .slice(0, ENDPOINTS_MAX)
    .map((address) => ({ address, port }));
}
