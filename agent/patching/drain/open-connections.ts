import type { Host } from '@/agent/collectors/host';
import { socketLines } from '@/agent/collectors/sockets/socket-lines';
import { stateOf } from '@/agent/collectors/sockets/socket-table';

const ESTABLISHED = '01';

/**
 * Whether a client is connected to one of these TCP ports. Local clients, such as the agent's
 * collectors, do not count, because a drain does not end their connections.
 */
export async function hasClients(host: Host, ports: readonly number[]): Promise<boolean> {
  if (ports.length === 0) return false;
  for (const table of ['/proc/net/tcp', '/proc/net/tcp6']) {
    const lines = await socketLines(host, table, () => true);
    if (lines.some((line) => isClient(line, ports))) return true;
  }
  return false;
}

function isClient(line: string, ports: readonly number[]): boolean {
  if (stateOf(line) !== ESTABLISHED) return false;
  const [, address, port = '', remoteAddress] = line.trim().split(/:?\s+|:/, 4);
  return ports.includes(Number.parseInt(port, 16)) && address !== remoteAddress;
}
