import { posix, sep } from 'node:path';
import { isWithin } from '../files/is-within';
import { resolveLinks } from '../files/read-linked';
import type { MachineView } from './machine-view';

const under = (parent: string, names: string): string[] =>
  names.split(' ').map((name) => `${parent}/${name}`);

/** These and everything in them belong to the kernel or the distribution. */
const SYSTEM_TREES = [
  ...under('', 'bin boot dev efi lib lib32 lib64 libx32 proc sbin sys'),
  ...under('/usr', 'bin lib lib32 lib64 libexec libx32 sbin'),
  ...under('/var/lib', 'dpkg pacman rpm'),
];

/** Applications have their own directories in these. */
const SYSTEM_DIRECTORIES = [
  ...under('', 'etc home lost+found media mnt nix opt root run snap srv tmp usr var'),
  ...under('/etc', 'alternatives apk apt cron.d default init.d network NetworkManager netplan'),
  ...under('/etc', 'pam.d pki security selinux ssh ssl ssl/certs ssl/private sudoers.d sysconfig'),
  ...under('/etc', 'systemd systemd/network systemd/system udev yum.repos.d zypp'),
  ...under('/run', 'lock systemd user'),
  ...under('/usr', 'etc games include local share src'),
  ...under('/usr/local', 'bin etc games include lib lib64 libexec man sbin share share/man src'),
  ...under('/var', 'backups cache db lib local lock log mail opt run spool spool/cron tmp www'),
  ...under('/var/lib', 'apt containerd containers dnf docker private systemd'),
];

/**
 * Why a directory belongs to the system, a user or the agent; `undefined` if it does not.
 * @param isParent it stays, so a home that is a symlink such as `current` may lead into it
 */
export type SystemPaths = (path: string, isParent?: boolean) => string | undefined;

/** The directories that no rule removes or gives away as a part of a tree. */
export async function readSystemPaths(machine: MachineView): Promise<SystemPaths> {
  const { files, root } = machine;
  // A rule's path has no symlinks, so it can only name the target of one.
  const spellings = async (path: string): Promise<string[]> => {
    const written = posix.resolve('/', path);
    const resolved = await resolveLinks(written, files).catch(() => undefined);
    return [written, resolved?.path ?? written];
  };
  const onHost = (path: string): string =>
    root !== '/' && path.startsWith(root + sep) ? path.slice(root.length) : path;
  const all = async (paths: readonly string[]): Promise<string[]> =>
    (await Promise.all(paths.map(spellings))).flat();
  const own = await all(machine.privatePaths.map(onHost));
  const program = await all([process.execPath, process.argv[1] ?? process.execPath]);
  const homeParents = await spellings('/home');
  const system = [
    ...SYSTEM_TREES,
    ...(await all(under('', 'home opt root srv tmp usr/local var'))),
  ];
  const homes: (readonly [user: string, path: string, isLinked: boolean])[] = [];
  for (const { name, home } of (await machine.accounts()).users)
    for (const path of await spellings(home))
      homes.push([name, path, path !== posix.resolve('/', home)]);
  return (path, isParent = false) => {
    const contains = (other: string): boolean => isWithin(other, path);
    const isSystem = SYSTEM_DIRECTORIES.some(contains) || system.some(contains);
    if (isSystem || SYSTEM_TREES.some((tree) => isWithin(path, tree)))
      return 'it is a system directory';
    if (own.some((each) => contains(each) || isWithin(path, each)) || program.some(contains))
      return "it holds OpsBro's own files";
    const user = homes.find(([, home, isLinked]) =>
      isParent && isLinked ? home === path : contains(home),
    )?.[0];
    if (user !== undefined) return `it holds the home directory of ${user}`;
    // The users of a directory service are not listed.
    return homeParents.includes(posix.dirname(path)) ? 'it is a home directory' : undefined;
  };
}
