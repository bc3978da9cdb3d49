import type { Host } from '@/agent/collectors/host';
import { isBigEndian } from '@/agent/collectors/sockets/socket-address';
import { socketLines } from '@/agent/collectors/sockets/socket-lines';
import { LISTENING, parseSocketLine, stateOf } from '@/agent/collectors/sockets/socket-table';
import { grouped } from '@/common/base/grouped';
import { perHost } from '../per-host';
import { readSocketTotals, type SocketTotals } from './socket-totals';

/** A listening socket with connections that its program has not accepted. */
export interface AcceptQueue {
  /** Such as `port 9000` or `/run/php/fpm.sock`. */
  readonly address: string;
  readonly inode: string;
  readonly length: number;
  /** Identifies the waiting connections that the kernel lists. */
  readonly waiting: readonly string[];
}

/** Sockets of desktop sessions, and abstract ones. */
const PRIVATE_PATH = /^(?!\/)|^\/(?:run\/user\/|tmp\/\.)/;

/** A waiting connection that its client has reset is in no total. */
const UNREAD_MS_MAX = 115_000;

/** The socket totals at the last reading, if that found no queue. */
const idle = perHost(() => ({ totals: '', untilMs: 0 }));

/** The queues that are not empty; see proc_net(5). A reading takes milliseconds; see `socketLines`. */
export async function acceptQueues(host: Host): Promise<AcceptQueue[]> {
  const counts = readSocketTotals(host);
  const totals = `${counts?.used} ${counts?.tcp}`;
  const last = idle(host);
  if (counts !== undefined && totals === last.totals && host.nowMs() < last.untilMs) return [];
  const queues = [
    ...(await tcpQueues(host, '/proc/net/tcp')),
    ...(hasNoTcp6(host, counts) ? [] : await tcpQueues(host, '/proc/net/tcp6')),
    ...unixQueues(host.tryText('/proc/net/unix') ?? ''),
  ];
  Object.assign(last, { totals, untilMs: queues.length > 0 ? 0 : host.nowMs() + UNREAD_MS_MAX });
  return queues;
}

/** An empty table is the most expensive to read. Emulated kernels report zero for every total. */
function hasNoTcp6(host: Host, counts: SocketTotals | undefined): boolean {
  const text = host.tryText('/proc/net/sockstat6') ?? '';
  return counts !== undefined && counts.used > 0 && /^TCP6: inuse 0$/m.test(text);
}

/** A listener's `rx_queue` is the length of its queue. A connection has no inode until it is accepted. */
async function tcpQueues(host: Host, path: string): Promise<AcceptQueue[]> {
  const lengthOf = (line: string): number =>
    Number.parseInt(/ 0A \w{8}:(\w{8}) /.exec(line)?.[1] ?? '0', 16);
  let hasQueue = false;
  const lines = await socketLines(host, path, (line) => {
    hasQueue ||= lengthOf(line) > 0;
    return hasQueue || stateOf(line) === LISTENING;
  });
  if (!hasQueue) return [];
  const sockets = lines.flatMap((line) => {
    const socket = parseSocketLine(line, isBigEndian(host.arch));
    return socket ? { ...socket, length: lengthOf(line), peer: line.trim().split(' ')[2] } : [];
  });
  // Established, or closed by the client.
  const waiting = grouped(
    sockets.filter(({ inode, state }) => inode === '0' && (state === '01' || state === '08')),
    ({ port }) => port,
  );
  return sockets
    .filter(({ length }) => length > 0)
    .map(({ port, inode, length }) => ({
      address: `port ${port}`,
      inode,
      length,
      waiting: (waiting.get(port) ?? []).flatMap(({ peer }) => peer ?? []),
    }));
}

/** A waiting connection has state 02, no inode and its listener's path. Its ID may be hidden. */
function unixQueues(table: string): AcceptQueue[] {
  const waiting = grouped(
    [...table.matchAll(/^(\w+): \w+ \w+ \w+ \w+ 02 +0 (.+)$/gm)],
    ([, , path]) => path,
  );
  if (waiting.size === 0) return [];
  return [...table.matchAll(/^\w+: \w+ \w+ 00010000 \w+ 01 +(\d+) (.+)$/gm)].flatMap(
    ([, inode = '', address = '']) => {
      const ids = waiting.get(address)?.map(([, id = '']) => id);
      if (ids === undefined || PRIVATE_PATH.test(address)) return [];
      return { address, inode, length: ids.length, waiting: ids.filter((id) => /[^0]/.test(id)) };
    },
  );
}
