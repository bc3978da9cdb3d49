import type { Host } from '@/agent/collectors/host';
import { isBigEndian } from '@/agent/collectors/sockets/socket-address';
import { socketLines } from '@/agent/collectors/sockets/socket-lines';
import {
  LISTENING,
  parseSocketLine,
  type SocketLine,
  stateOf,
} from '@/agent/collectors/sockets/socket-table';

/** Listening TCP ports on any address. See `socketLines` for the cost. */
export async function listeningPorts(host: Host): Promise<ReadonlySet<number>> {
  return new Set((await listeningSockets(host)).map(({ port }) => port));
}

export async function listeningSockets(host: Host): Promise<SocketLine[]> {
  const bigEndian = isBigEndian(host.arch);
  const isListening = (line: string) => stateOf(line) === LISTENING;
  const lines = [
    ...(await socketLines(host, '/proc/net/tcp', isListening)),
    ...(await socketLines(host, '/proc/net/tcp6', isListening)),
  ];
  return lines.flatMap((line) => parseSocketLine(line, bigEndian) ?? []);
}
