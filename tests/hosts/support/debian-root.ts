import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { must } from './run';

/**
 * The init system, or a variant of systemd: `ssh` and `postgres` add that server and sudo,
 * `stock` has wget instead of curl, like a standard Debian installation, and `services` is a web
 * and database server.
 */
export type RootKind = 'systemd' | 'init' | 'openrc' | 'ssh' | 'postgres' | 'stock' | 'services';

const CACHE = join(homedir(), '.cache', 'opsbro-hosts');
const ALWAYS = ['curl', 'ca-certificates', 'iproute2', 'procps'];
const PACKAGES: Record<RootKind, readonly string[]> = {
  systemd: ['systemd', 'systemd-sysv'],
  ssh: ['openssh-server', 'sudo'],
  postgres: ['postgresql', 'sudo'],
  services: [
    ...['dbus', 'cron', 'logrotate', 'nginx', 'redis-server', 'openssh-server'],
    ...['iputils-ping', 'nftables', 'monitoring-plugins-basic'],
  ],
  // A final minus removes a package.
  stock: ['wget', 'curl-'],
  init: ['sysvinit-core'],
  openrc: ['openrc'],
};
/** Roots that extend another. OpenRC replaces sysv-rc, which debootstrap cannot do. */
const BASE: Partial<Record<RootKind, RootKind>> = {
  ssh: 'systemd',
  postgres: 'systemd',
  services: 'postgres',
  stock: 'systemd',
  openrc: 'init',
};

/**
 * A minimal Debian 12 without Node, built once by debootstrap and cached. It is the read-only lower
 * layer of every test host.
 * @returns its directory
 */
export async function debianRoot(kind: RootKind): Promise<string> {
  const directory = join(CACHE, `bookworm-${kind}`);
  if (existsSync(directory)) return directory;
  mkdirSync(CACHE, { recursive: true });
  const draft = `${directory}.draft`;
  rmSync(draft, { recursive: true, force: true });
  // On a loaded machine, these steps take longer than `must` allows.
  const patiently = promisify(execFile);
  const base = BASE[kind];
  if (base === undefined) {
    const include = `--include=${[...PACKAGES[kind], ...ALWAYS].join(',')}`;
    await patiently('debootstrap', ['--variant=minbase', include, 'bookworm', draft]);
  } else {
    await patiently('cp', ['-a', await debianRoot(base), draft]);
    const install = ['apt-get', 'install', '-y', '--no-install-recommends', ...PACKAGES[kind]];
    await patiently('chroot', [
      draft,
      'env',
      'DEBIAN_FRONTEND=noninteractive',
      'LC_ALL=C.UTF-8',
      ...install,
      '--option=Dpkg::Options::=--force-unsafe-io',
    ]);
  }
  await must('chroot', draft, 'apt-get', 'clean');
  renameSync(draft, directory);
  return directory;
}
