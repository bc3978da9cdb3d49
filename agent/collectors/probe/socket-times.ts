import type { Socket } from 'node:net';

/** Connection phase timings in milliseconds. */
export interface SocketTimes {
  dnsMs?: number;
  connectMs?: number;
  tlsMs?: number;
  address?: string;
}

/** Times each connection phase of a new socket separately. */
export function watchSocket(socket: Socket, nowMs: () => number): SocketTimes {
  const times: SocketTimes = {};
  const beganMs = nowMs();
  let lastMs = beganMs;
  const elapsedMs = () => {
    const before = lastMs;
    lastMs = nowMs();
    return lastMs - before;
  };
  // For a name with several addresses, only the first lookup event counts.
  socket.once('lookup', () => {
    times.dnsMs = elapsedMs();
  });
  socket.once('connect', () => {
    times.connectMs = elapsedMs();
    if (socket.remoteAddress !== undefined) times.address = socket.remoteAddress;
  });
  socket.once('secureConnect', () => {
    times.tlsMs = elapsedMs();
  });
  return times;
}
