import type { Host } from '@/agent/collectors/host';
import { socketHolders, socketInode } from '@/agent/collectors/sockets/socket-owners';
import type { SocketLine } from '@/agent/collectors/sockets/socket-table';
import { listeningSockets } from './listening';

/** A listening TCP port. */
export interface HeldPort {
  readonly port: number;
  readonly inode: string;
  /** Absent if the kernel holds the socket, or its process was not found. */
  readonly pid: number | undefined;
  /** That process's file descriptor. */
  readonly path: string | undefined;
  /** The kernel may have chosen the number. */
  readonly isEphemeral: boolean;
  /** It was open at the first reading. */
  readonly isInitial: boolean;
}

/** New ports are found within this time. */
const READ_MS = 170_000;
const PORTS_MAX = 300;

/**
 * Tracks listening ports through their file descriptors, which takes microseconds. Reading the
 * kernel's table takes milliseconds, and finding a socket's process takes longer still.
 */
export class HeldPorts {
  #ports: readonly HeldPort[] | undefined;
  #readMs = 0;
  /** Inodes of ephemeral ports. Most are closed by the next reading, so their process is not sought. */
  #deferred: ReadonlySet<string> = new Set();

  /** @param isAwaited an expected port is closed, so its return must be noticed at once */
  async read(host: Host, isAwaited: boolean): Promise<readonly HeldPort[]> {
    const held = (this.#ports ?? []).filter(
      ({ path, inode }) => path === undefined || socketInode(host.readLink(path)) === inode,
    );
    const isDue = isAwaited || host.nowMs() - this.#readMs >= READ_MS;
    if (held.length === this.#ports?.length && !isDue) return held;
    this.#readMs = host.nowMs();
    const sockets = await listeningSockets(host);
    const inodes = new Set(sockets.map(({ inode }) => inode));
    const kept = held.filter(({ inode }) => inodes.has(inode) && !this.#deferred.has(inode));
    const added = new Map(sockets.map((socket) => [socket.port, socket]));
    for (const { port } of kept) added.delete(port);
    const fresh = [...added.values()].sort((a, b) => a.port - b.port);
    this.#ports = [...kept, ...(await this.#withHolders(host, fresh))];
    return this.#ports;
  }

  async #withHolders(host: Host, sockets: readonly SocketLine[]): Promise<HeldPort[]> {
    if (sockets.length === 0) return [];
    const isInitial = this.#ports === undefined;
    const range = host.tryText('/proc/sys/net/ipv4/ip_local_port_range') ?? '';
    // Tuning guides widen the range over the ports of common services.
    const ephemeralMin = Math.max(Number.parseInt(range, 10) || 0, 32_768);
    const isDeferred = ({ port, inode }: SocketLine): boolean =>
      port >= ephemeralMin && !isInitial && !this.#deferred.has(inode);
    const sought = sockets.filter((socket) => !isDeferred(socket)).slice(0, PORTS_MAX);
    this.#deferred = new Set(sockets.filter(isDeferred).map(({ inode }) => inode));
    const { pids, paths } = await socketHolders(host, new Set(sought.map(({ inode }) => inode)));
    return sockets.map(({ port, inode }) => ({
      port,
      inode,
      pid: pids.has(inode) ? Number(pids.get(inode)) : undefined,
      path: paths.get(inode),
      isEphemeral: port >= ephemeralMin,
      isInitial,
    }));
  }
}
