import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import { ownerOfPort } from '@/common/node/port-owner.mjs';
import { type DatagramHandlers, DatagramSocket } from './datagram-socket';
import { type SocketAddress, socketAddressText } from './socket-address';
import { StreamServer, type StreamServerOptions } from './stream-server';

export interface GossipSocketsOptions {
  readonly listen: SocketAddress;
  /** The port was not configured, so another may be used if it is taken. */
  readonly mayMove: boolean;
  readonly datagrams: DatagramHandlers;
  readonly streams: StreamServerOptions;
}

/** One port for UDP and TCP. */
export interface GossipSockets {
  readonly datagrams: DatagramSocket;
  readonly port: number;
  close(): void;
}

/** Attempts to find a port that is free for both TCP and UDP. */
const MOVES_MAX = 8;

/**
 * @throws {AppError} CONFLICT when the port is taken, UNREACHABLE when this machine does not have
 *   the address
 */
export async function openGossipSockets(options: GossipSocketsOptions): Promise<GossipSockets> {
  const { listen, mayMove } = options;
  try {
    return await openBoth(listen, options);
  } catch (error) {
    if (!mayMove || !hasErrno(error, 'EADDRINUSE')) throw refusalOf(listen, error);
  }
  for (let move = 1; ; move++) {
    try {
      return await openBoth({ ...listen, port: 0 }, options);
    } catch (error) {
      if (move === MOVES_MAX || !hasErrno(error, 'EADDRINUSE')) throw refusalOf(listen, error);
    }
  }
}

/** TCP first, because two processes can never share its port. */
async function openBoth(
  listen: SocketAddress,
  { datagrams: handlers, streams: streamOptions }: GossipSocketsOptions,
): Promise<GossipSockets> {
  const streams = await StreamServer.open(listen, streamOptions);
  const { port } = streams;
  try {
    const datagrams = await DatagramSocket.open({ ...listen, port }, handlers);
    return {
      datagrams,
      port,
      close() {
        streams.close();
        datagrams.close();
      },
    };
  } catch (error) {
    streams.close();
    throw error;
  }
}

function refusalOf(listen: SocketAddress, cause: unknown): unknown {
  const place = socketAddressText(listen);
  if (hasErrno(cause, 'EADDRINUSE')) {
    const owner = ownerOfPort(listen.port);
    const who = owner === undefined ? 'another program' : `${owner.name} (process ${owner.pid})`;
    return new AppError(
      'CONFLICT',
      `Gossip cannot listen on ${place}: in use by ${who}; stop it, or set gossip.listen to another port.`,
      { cause },
    );
  }
  if (hasErrno(cause, 'EADDRNOTAVAIL', 'ENOTFOUND', 'EINVAL', 'EAFNOSUPPORT')) {
    return new AppError(
      'UNREACHABLE',
      `Gossip cannot listen on ${place}: this host has no such address; set gossip.listen to a local address, or to 0.0.0.0 for all.`,
      { cause },
    );
  }
  if (hasErrno(cause, 'EACCES')) {
    return new AppError(
      'FORBIDDEN',
      `Gossip cannot listen on ${place}: ports below 1024 require root; set gossip.listen to another port.`,
      { cause },
    );
  }
  return cause;
}
