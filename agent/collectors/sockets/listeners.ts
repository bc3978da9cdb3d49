import type { Host } from '@/agent/collectors/host';
import { processesOf } from '@/agent/collectors/service/running-programs';
import { isBigEndian, withoutIpv4Mapping } from '@/agent/collectors/sockets/socket-address';
import { socketLines } from '@/agent/collectors/sockets/socket-lines';
import { socketHolders } from '@/agent/collectors/sockets/socket-owners';
import {
  LISTENING,
  parseSocketLine,
  type SocketLine,
  stateOf,
} from '@/agent/collectors/sockets/socket-table';
import {
  ENDPOINTS_MAX,
  isLoopbackEndpoint,
  type ServiceEndpoint,
} from '@/common/fleet/service-members';

export interface Listener extends ServiceEndpoint {
  /** Empty if the agent cannot see its owner. */
  readonly program: string;
  readonly pid?: string | undefined;
  /** It is on a bridge that other nodes cannot reach. */
  readonly isHostLocal?: boolean;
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

type Owner = Pick<Listener, 'program' | 'pid'>;

interface WildcardSocket {
  readonly inode: string;
  isIpv6Only?: boolean | undefined;
  /** When to ask again after a failure. */
  retryMs?: number;
}

/** The kernel truncates process names. */
const PROGRAM_LENGTH = 15;

const SS_TIMEOUT_MS = 3_000;
const SS_RETRY_MS = 600_000;
const READING_AGE_MS_MAX = 60_000;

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
  /** By the inodes of the sockets. */
  #owners: ReadonlyMap<string, Owner> = new Map();
  /** The sockets on `::`, by port. */
  #wildcards = new Map<number, WildcardSocket>();
  #socketsMs = Number.NEGATIVE_INFINITY;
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

  /**
   * Whether the socket on `[::]:port` refuses IPv4. `/proc` does not show this option, so `ss` is
   * run once for each socket. False if there is no such socket, or if nothing shows the option.
   */
  async isIpv6Only(port: number): Promise<boolean> {
    const host = this.#host;
    if (host.nowMs() - this.#socketsMs >= READING_AGE_MS_MAX)
      await this.#readSockets().catch(() => undefined);
    const socket = this.#wildcards.get(port);
    if (socket === undefined) return false;
    if (socket.isIpv6Only === undefined && host.nowMs() >= (socket.retryMs ?? 0)) {
      socket.retryMs = host.nowMs() + SS_RETRY_MS;
      socket.isIpv6Only = await queryIpv6Only(host, port, socket.inode);
    }
    return socket.isIpv6Only ?? false;
  }

  /** A failed reading must not withdraw every service of the node. */
  #lastOr(error: unknown): Listener[] {
    if (this.#last === undefined) throw error;
    return this.#last.all;
  }

  async #readSockets(): Promise<Listener[]> {
    const host = this.#host;
    this.#socketsMs = host.nowMs();
    const isListening = (line: string): boolean => stateOf(line) === LISTENING;
    const sockets = [
      ...(await socketLines(host, '/proc/net/tcp', isListening)),
      ...(await socketLines(host, '/proc/net/tcp6', isListening)),
    ].flatMap((line) => parseSocketLine(line, isBigEndian(host.arch)) ?? []);
    this.#noteWildcards(sockets);
    const known = this.#owners;
    const added = new Set(sockets.map(({ inode }) => inode).filter((inode) => !known.has(inode)));
    const pids = added.size === 0 ? undefined : (await socketHolders(host, added)).pids;
    const ownerOf = (inode: string): Owner => {
      const pid = pids?.get(inode);
      const program = (pid && host.tryText(`/proc/${pid}/comm`)?.trim()) ?? '';
      return known.get(inode) ?? { program, pid };
    };
    this.#owners = new Map(sockets.map(({ inode }) => [inode, ownerOf(inode)]));
    return sockets.map(({ address, port, inode }) => ({
      address: withoutIpv4Mapping(address),
      port,
      ...(this.#owners.get(inode) ?? { program: '' }),
    }));
  }

  #noteWildcards(sockets: readonly SocketLine[]): void {
    const before = this.#wildcards;
    // The kernel lets an IPv4 socket share the port only with one that refuses IPv4.
    const ipv4Ports = new Set(
      sockets.flatMap(({ address, port }) => (address.includes('.') ? port : [])),
    );
    this.#wildcards = new Map();
    for (const { address, port, inode } of sockets) {
      if (address !== '::' || this.#wildcards.has(port)) continue;
      const known = before.get(port);
      const added = { inode, ...(ipv4Ports.has(port) && { isIpv6Only: true }) };
      this.#wildcards.set(port, known?.inode === inode ? known : added);
    }
  }
}

/** @returns undefined if `ss` is missing or fails, or does not list the socket */
async function queryIpv6Only(
  host: Host,
  port: number,
  inode: string,
): Promise<boolean | undefined> {
  const limits = { timeoutMs: SS_TIMEOUT_MS, signal: new AbortController().signal };
  const exit = await host.run(['ss', '-6ltne', `sport = :${port}`], limits);
  const lines = exit.is === 'ended' ? exit.stdout.split('\n') : [];
  return lines.find((line) => line.includes(` ino:${inode} `))?.includes(' v6only:1');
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
  const reachable = candidates.find((one) => !isLoopbackEndpoint(one) && !one.isHostLocal);
  const { port = 0 } = reachable ?? candidates[0] ?? {};
  const addresses = candidates.filter((one) => one.port === port).map(({ address }) => address);
  return [...new Set(addresses)]
    .sort()
    .slice(0, ENDPOINTS_MAX)
    .map((address) => ({ address, port }));
}
