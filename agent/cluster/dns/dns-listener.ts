import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type ListenOptions, type Socket } from 'node:net';
import type { Clock } from '@/common/base/clock';
import type { DnsResponder } from './dns-responder';
import { listenOnUdp, respondOn } from './udp-sockets';

const CONNECTIONS_MAX = 128;
const IDLE_MS_MAX = 10_000;
const QUERY_BYTES_MAX = 4_096;

/**
 * Listens on UDP and TCP.
 * @returns a function that closes both
 * @throws the system error, such as EADDRINUSE
 */
export async function listenForDns(
  responder: DnsResponder,
  address: string,
  port: number,
  clock: Clock,
): Promise<() => void> {
  const closeUdp = await listenOnUdp(
    (message) => responder.respond(message, 'udp'),
    address,
    port,
    clock,
  );
  return addTcp(responder, { port, host: address }, closeUdp, clock);
}

/**
 * Serves the IPv4 sockets that a service manager has opened.
 * @returns a function that closes this process's copies
 */
export function serveInheritedSockets(
  responder: DnsResponder,
  udpFd: number,
  tcpFd: number,
  clock: Clock,
): Promise<() => void> {
  const udp = respondOn(createSocket('udp4'), (message) => responder.respond(message, 'udp'));
  udp.bind({ fd: udpFd });
  return addTcp(responder, { fd: tcpFd }, () => udp.close(), clock);
}

async function addTcp(
  responder: DnsResponder,
  endpoint: ListenOptions | { readonly fd: number },
  closeUdp: () => void,
  clock: Clock,
): Promise<() => void> {
  const connections = new Set<Socket>();
  const tcp = createServer((socket) => {
    connections.add(socket.once('close', () => connections.delete(socket)));
    serveConnection(responder, socket, clock);
  });
  tcp.maxConnections = CONNECTIONS_MAX;
  const close = () => {
    closeUdp();
    tcp.close();
    for (const socket of connections) socket.destroy();
  };
  try {
    await once(tcp.listen(endpoint), 'listening');
  } catch (error) {
    close();
    throw error;
  }
  // A failed accept affects one client, which retries.
  tcp.on('error', () => undefined);
  return close;
}

/** Messages have a two-byte length prefix and may be pipelined (RFC 7766). */
function serveConnection(responder: DnsResponder, socket: Socket, clock: Clock): void {
  const closeLater = () => clock.after(IDLE_MS_MAX, () => socket.destroy());
  let cancelClose = closeLater();
  let pending: Buffer = Buffer.alloc(0);
  /** @returns whether a whole message was pending */
  const respondToNext = (): boolean => {
    const length = pending.length < 2 ? 0 : pending.readUInt16BE(0);
    if (length > QUERY_BYTES_MAX) {
      responder.counters.malformed += 1;
      socket.destroy();
      return false;
    }
    if (pending.length < 2 + length) return false;
    cancelClose();
    cancelClose = closeLater();
    const response = responder.respond(pending.subarray(2, 2 + length), 'tcp');
    pending = pending.subarray(2 + length);
    if (response === undefined) socket.destroy();
    else
      socket.write(Buffer.concat([Uint8Array.of(response.length >> 8, response.length), response]));
    return true;
  };
  const drain = (): void => {
    let hasMore = true;
    while (hasMore && !socket.writableNeedDrain && !socket.destroyed) hasMore = respondToNext();
    if (socket.writableNeedDrain) socket.pause();
    else socket.resume();
  };
  socket.once('close', () => cancelClose());
  socket.on('error', () => undefined).on('drain', drain);
  socket.on('data', (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    drain();
  });
}
