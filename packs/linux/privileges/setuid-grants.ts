import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import type { Grant } from './grant';

/** A walk of every file system would take minutes, so subdirectories are not searched. */
const DIRECTORIES = [
  ...['/bin', '/sbin', '/usr/bin', '/usr/sbin', '/usr/local/bin', '/usr/local/sbin'],
  ...['/', '/opt', '/tmp', '/var/tmp', '/dev/shm'],
];

/** The setuid-root programs in the search path and in the temporary directories. */
export function setuidGrants(host: Host): Grant[] {
  return DIRECTORIES.filter((directory) => host.readLink(directory) === undefined)
    .flatMap((directory) => host.setuidRootFiles?.(directory) ?? [])
    .map((path) => posix.normalize(path))
    .map((path) => ({
      kind: 'setuid',
      subject: posix.basename(path),
      identity: path,
      text: `${path} is setuid root`,
      source: path,
      mayBePackaged: true,
    }));
}
