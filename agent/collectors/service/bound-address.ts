import type { Host } from '../host';
import { isThisMachine, type ServiceAddress } from '../network/service-address';
import { isBigEndian } from '../sockets/socket-address';
import { socketLines } from '../sockets/socket-lines';
import { LISTENING, parseSocketLine, stateOf } from '../sockets/socket-table';

/** The host's own address on which a local port is open, if it is not open on loopback. */
export async function findBoundAddress(
  host: Host,
  address: ServiceAddress,
): Promise<string | undefined> {
  const all = await listeningAddresses(host, address);
  return all.find((bound) => !isThisMachine(bound) && !/^fe[89ab]\w:/.test(bound));
}

/** The addresses on which a local port is open; none for a remote service or a Unix socket. */
export async function listeningAddresses(host: Host, address: ServiceAddress): Promise<string[]> {
  if ('path' in address || !isThisMachine(address.host)) return [];
  const isListening = (line: string): boolean => stateOf(line) === LISTENING;
  const lines = [
    ...(await socketLines(host, '/proc/net/tcp', isListening)),
    ...(await socketLines(host, '/proc/net/tcp6', isListening)),
  ];
  return lines
    .flatMap((line) => parseSocketLine(line, isBigEndian(host.arch)) ?? [])
    .filter(({ port }) => port === address.port)
    .map((socket) => socket.address.replace(/^::ffff:(?=\d+\.)/, ''));
}
