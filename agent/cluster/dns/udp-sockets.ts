import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Cancel, Clock } from '@/common/base/clock';

type Respond = (message: Buffer) => Buffer | undefined;

const RESCAN_MS = 2_000;

/**
 * A response must come from the address that was queried (RFC 2181 §4.1). Node.js cannot choose
 * that on a wildcard socket, so each local address gets its own.
 * @returns a function that closes the sockets
 * @throws the system error, such as EADDRINUSE
 */
export async function listenOnUdp(
  respond: Respond,
  address: string,
  port: number,
  clock: Clock,
): Promise<Cancel> {
  const first = open(respond, address, port);
  await once(first, 'listening').catch((error: unknown) => {
    first.close();
    throw error;
  });
  if (address !== '0.0.0.0' && address !== '::') return () => first.close();
  // The wildcard socket has shown that the port is free on every address.
  await once(first.close(), 'close');
  const sockets = new Map<string, Socket>();
  const close = (local: string): void => {
    sockets.get(local)?.close();
    sockets.delete(local);
  };
  let cancel: Cancel;
  const scan = (): void => {
    const present = localAddresses(address === '::');
    for (const local of sockets.keys()) if (!present.has(local)) close(local);
    for (const local of present) {
      // A new IPv6 address cannot be bound until it is confirmed, so the next scan tries again.
      if (!sockets.has(local))
        sockets.set(
          local,
          open(respond, local, port).once('error', () => close(local)),
        );
    }
    cancel = clock.after(RESCAN_MS, scan);
  };
  scan();
  return () => {
    cancel();
    for (const local of sockets.keys()) close(local);
  };
}

function open(respond: Respond, address: string, port: number): Socket {
  const family = isIP(address);
  const socket = createSocket({
    type: family === 6 ? 'udp6' : 'udp4',
    // Destinations are always addresses, and the default lookup defers every send. Binding is
    // deferred, so that callers can listen for its result.
    lookup: (host, _options, done) =>
      isBound ? done(null, host, family) : process.nextTick(done, null, host, family),
  });
  let isBound = false;
  return respondOn(socket, respond).bind(port, address, () => {
    isBound = true;
  });
}

export function respondOn(socket: Socket, respond: Respond): Socket {
  socket.on('message', (message, from) => {
    const response = respond(message);
    if (response !== undefined && from.port !== 0) socket.send(response, from.port, from.address);
  });
  // A failed send affects one client, which retries.
  return socket.on('error', () => undefined);
}

function localAddresses(withIpv6: boolean): ReadonlySet<string> {
  return new Set(
    Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
      addresses
        .filter(({ family }) => withIpv6 || family === 'IPv4')
        .map(({ address, scopeid }) => (scopeid ? `${address}%${name}` : address)),
    ),
  );
}
