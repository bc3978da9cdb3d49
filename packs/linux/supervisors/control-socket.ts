import type { Host } from '@/agent/collectors/host';
import { socketInode } from '@/agent/collectors/sockets/socket-owners';

/**
 * Connects to a Unix socket on which a process listens, so that no configuration has to be read.
 * @param pathOf gives the path to use, or `undefined` for another socket of the process
 * @throws {Error} if there is no such socket, or another user's process does not own its file
 */
export async function withControlSocket<Value>(
  host: Host,
  pid: number,
  pathOf: (bound: string) => string | undefined,
  work: (path: string) => Promise<Value>,
): Promise<Value> {
  const files = `/proc/${pid}/fd`;
  const inodes = host.list(files).map((file) => socketInode(host.readLink(`${files}/${file}`)));
  const [path] = [...(host.tryText('/proc/net/unix') ?? '').matchAll(LISTENER)].flatMap(
    ([, inode, bound = '']) => (inodes.includes(inode) ? (pathOf(bound) ?? []) : []),
  );
  if (path === undefined) throw new Error(`Process ${pid} has no control socket`);
  const uid = Number(/^Uid:\s+\d+\s+(\d+)/m.exec(host.readText(`/proc/${pid}/status`))?.[1]);
  // The agent's sandbox has a /tmp of its own.
  const visible = `/proc/${pid}/root${path}`;
  if (uid === 0) return await work(visible);
  const socket = host.openSocket?.(visible, uid);
  if (socket === undefined) throw new Error(`Cannot open ${path}`);
  try {
    return await work(socket.path);
  } finally {
    socket.close();
  }
}

const LISTENER = /^\w+: \w+ \w+ 00010000 \w+ 01 +(\d+) (\/.+)$/gm;
