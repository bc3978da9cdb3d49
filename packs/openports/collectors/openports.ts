import {
  type CollectorParameters,
  defineCollector,
  notEligible,
} from '@/agent/collectors/define-collector';
import { fact, gauge, group, optional } from '@/agent/collectors/shape';
import { LINES_MAX } from '@/agent/collectors/sockets/socket-lines';
import {
  LINKS_MAX,
  LINKS_OF_PROCESS_MAX,
  SocketOwners,
} from '@/agent/collectors/sockets/socket-owners';
import type { SocketLine } from '@/agent/collectors/sockets/socket-table';
import { perHost } from '../../linux/per-host';
import { RememberedTables, type SocketTables } from '../../linux/sockets/socket-tables';
import { readSocketTotals, type SocketTotals } from '../../linux/sockets/socket-totals';
import { AllowedPorts, isLoopback, type OpenPort } from '../allowed-ports';

/**
 * Sources: `/proc/net/{tcp,tcp6,udp,udp6,sockstat,sockstat6}` and `/proc/<pid>/fd`. Totals refresh
 * on every run; ports and connection states at most every two minutes.
 */
export default defineCollector({
  name: 'openports',
  summary: 'Open ports, listening processes and TCP connections by state.',
  intervalMs: 10_000,
  shape: {
    ports: fact<number[]>('All open TCP and UDP ports, sorted.'),
    details: group({
      tcp: fact<OpenPort[]>('Listening TCP sockets.'),
      udp: fact<OpenPort[]>('Unconnected UDP sockets.'),
    }),
    unexpected_ports: fact<UnexpectedPort[]>(
      'Up to 200 unexpected ports, each with name and process.',
    ),
    unexpected: fact<string[]>(
      'Open ports missing from the allowed parameter. Empty if it is not set.',
    ),
    left_out: fact<string[]>('Data skipped to limit the load on a busy host.'),
    connections: optional(
      group({
        established: gauge('count', 'Established TCP connections.'),
        syn_recv: gauge('count', 'TCP connections in SYN_RECV.'),
        time_wait: gauge('count', 'TCP connections in TIME_WAIT.'),
        close_wait: gauge('count', 'TCP connections in CLOSE_WAIT.'),
        listen: gauge('count', 'Listening TCP sockets.'),
        other: gauge('count', 'TCP connections in every other state.'),
      }),
    ),
    sockets: optional(
      group({
        used: gauge('count', 'Sockets of every kind.'),
        tcp: gauge('count', 'TCP sockets in use, those in time-wait not included.'),
        tcp_time_wait: gauge('count', 'TCP connections in time-wait.'),
        tcp_orphaned: gauge('count', 'Orphaned TCP connections.'),
        udp: gauge('count', 'UDP sockets in use.'),
      }),
    ),
  },
  async collect({ host, parameters }) {
    if (host.platform !== 'linux') return notEligible(`${host.platform} has no /proc/net`);
    const { owners, remembered } = memory(host);
    const totals = readSocketTotals(host);
    const tables = await remembered.read(host, totals);
    const open = [...tables.tcp, ...tables.udp];
    const names = await owners.find(host, new Set(open.map(({ inode }) => inode)));
    const details = { tcp: portsOf(tables.tcp, names), udp: portsOf(tables.udp, names) };
    const ports = [...new Set(open.map(({ port }) => port))].sort((a, b) => a - b);
    return {
      kind: 'data',
      data: {
        ports: ports.slice(0, NUMBERS_MAX),
        details,
        ...unexpectedPorts(details, parameters),
        left_out: leftOut(tables, owners.complete),
        connections: tables.connections,
        sockets: totals === undefined ? undefined : socketMetrics(totals),
      },
    };
  },
});

const PORTS_MAX = 256;
const NUMBERS_MAX = 1_024;
const UNEXPECTED_MAX = 20;
const ITEMS_MAX = 200;

type UnexpectedPort = { name: string; process: string };

const memory = perHost(() => ({ owners: new SocketOwners(), remembered: new RememberedTables() }));

/** In a fixed order, so that the fact changes only when a port does. */
function portsOf(sockets: readonly SocketLine[], names: ReadonlyMap<string, string>): OpenPort[] {
  const ports = new Map<string, OpenPort>();
  for (const { address, port, inode } of sockets) {
    const process = names.get(inode) ?? null;
    const key = `${port} ${address} ${process}`;
    if (!ports.has(key)) ports.set(key, { address, port, process });
  }
  return [...ports.values()]
    .sort((a, b) => a.port - b.port || (a.address < b.address ? -1 : 1))
    .slice(0, PORTS_MAX);
}

/** Such as `tcp/8080 of python3`. */
function unexpectedPorts(
  details: Readonly<Record<'tcp' | 'udp', readonly OpenPort[]>>,
  parameters: CollectorParameters,
): { unexpected: string[]; unexpected_ports: UnexpectedPort[] } {
  const texts = parameters.texts('allowed');
  if (texts.length === 0) return { unexpected: [], unexpected_ports: [] };
  const allowed = new AllowedPorts(texts);
  const withLoopback = parameters.flag('loopback');
  const unexpected = (['tcp', 'udp'] as const).flatMap((protocol) =>
    details[protocol]
      .filter(({ address }) => withLoopback || !isLoopback(address))
      .filter((open) => !allowed.has(protocol, open))
      .map(({ port, process }) => ({
        name: `${protocol}/${port}`,
        process: process ?? 'an unknown process',
      })),
  );
  const descriptions = unexpected.map(({ name, process }) => `${name} of ${process}`);
  return {
    unexpected: [...new Set(descriptions)].slice(0, UNEXPECTED_MAX),
    unexpected_ports: [...new Map(unexpected.map((each) => [each.name, each])).values()].slice(
      0,
      ITEMS_MAX,
    ),
  };
}

function leftOut({ tcp, udp, connections }: SocketTables, searchComplete: boolean): string[] {
  const isLong = Math.max(tcp.length, udp.length) > PORTS_MAX;
  return [
    ...(connections === undefined ? [`connections: more than ${LINES_MAX} TCP sockets`] : []),
    ...(searchComplete
      ? []
      : [
          `processes: more than ${LINKS_MAX} open files in total, or ${LINKS_OF_PROCESS_MAX} in one process`,
        ]),
    ...(isLong ? [`details: more than ${PORTS_MAX} of a kind`] : []),
  ];
}

function socketMetrics({ used, tcp, tcpTimeWait, tcpOrphaned, udp }: SocketTotals) {
  return { used, tcp, tcp_time_wait: tcpTimeWait, tcp_orphaned: tcpOrphaned, udp };
}
