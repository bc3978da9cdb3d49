import type { Host } from '@/agent/collectors/host';
import { isBigEndian } from '@/agent/collectors/sockets/socket-address';
import { socketLines } from '@/agent/collectors/sockets/socket-lines';
import { LISTENING, parseSocketLine, stateOf } from '@/agent/collectors/sockets/socket-table';

/** Listening TCP ports on any address. See `socketLines` for the cost. */
export async function listeningPorts(host: Host): Promise<ReadonlySet<number>> {
  const bigEndian = isBigEndian(host.arch);
  const isListening = (line: string) => stateOf(line) === LISTENING;
  const lines = [
    ...(await socketLines(host, '/proc/net/tcp', isListening)),
    ...(await socketLines(host, '/proc/net/tcp6', isListening)),
  ];
  const ports = lines.flatMap((line) => parseSocketLine(line, bigEndian)?.port ?? []);
  return new Set(ports);
}
