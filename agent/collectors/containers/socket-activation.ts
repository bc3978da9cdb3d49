import type { Host } from '../host';
import { processesOf } from '../service/running-programs';

const PID_FILE = '/run/docker.pid';
const SOCKET_UNITS = ['/etc', '/usr/lib', '/lib'].map(
  (directory) => `${directory}/systemd/system/docker.socket`,
);
/** A line of `/proc/net/unix` with the flag of a listening socket. Captures the inode. */
const LISTENER = / 00010000 \w+ \w+ +(\d+) (?:\/var)?\/run\/docker\.sock$/gm;

interface Descriptor {
  readonly path: string;
  readonly target: string;
}

/** Where dockerd last held its socket, so that a request usually costs one `readlink`. */
const lastHeld = new WeakMap<Host, Descriptor>();

/** Whether a request would make systemd start a Docker engine that is stopped or stopping. */
export function wouldStartDocker(host: Host, socket: string): boolean {
  if (socket !== '/run/docker.sock') return false;
  const held = lastHeld.get(host);
  if (held !== undefined && host.readLink(held.path) === held.target) return false;
  if (!host.exists('/run/systemd/system') || !SOCKET_UNITS.some((unit) => host.exists(unit)))
    return false;
  const pids = processesOf(host, ['dockerd']);
  if (pids.length === 0 && !host.exists(PID_FILE)) return true;
  return isHeldOnlyBySystemd(host, [...(host.tryText(PID_FILE)?.match(/^\d+/) ?? []), ...pids]);
}

/** dockerd closes its socket first, and then waits for its containers to stop. */
function isHeldOnlyBySystemd(host: Host, daemons: readonly string[]): boolean {
  const ofSystemd = descriptorsOf(host, '1');
  if (ofSystemd.length === 0) return false;
  const lines = (host.tryText('/proc/1/net/unix') ?? '').matchAll(LISTENER);
  const listeners = Array.from(lines, ([, inode]) => `socket:[${inode}]`);
  const isListener = ({ target }: Descriptor): boolean => listeners.includes(target);
  for (const pid of new Set(daemons)) {
    const descriptors = descriptorsOf(host, pid);
    const held = descriptors.find(isListener);
    if (held !== undefined) lastHeld.set(host, held);
    const isHidden = descriptors.length === 0 && Boolean(host.tryText(`/proc/${pid}/cmdline`));
    if (held !== undefined || isHidden) return false;
  }
  return ofSystemd.some(isListener);
}

/** None if the process has exited, or the agent may not inspect it. */
function descriptorsOf(host: Host, pid: string): Descriptor[] {
  return host.list(`/proc/${pid}/fd`).flatMap((name) => {
    const path = `/proc/${pid}/fd/${name}`;
    const target = host.readLink(path);
    return target === undefined ? [] : { path, target };
  });
}
