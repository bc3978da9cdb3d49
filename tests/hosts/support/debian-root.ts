import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { must } from './run';

/**
 * The init system, or a variant of systemd: `ssh` and `postgres` add that server and sudo,
 * `stock` has wget instead of curl, like a standard Debian installation, and `services` is a web
 * and database server. `docker` adds Docker and Compose to `services`. `podman` has both engines,
 * `balancer` HAProxy, and `rules` the programs of every rule type. `website` has Python, for
 * Ansible, and a local package repository; that of `discovery` has Redis and systemd-resolved.
 * `firewall` has firewalld and ufw, and `busybox` has OpenRC, sshd and BusyBox.
 * `stock` and `resolver`, which has systemd-resolved, are Debian 12. The others are Debian 13.
 */
export type RootKind =
  | 'systemd'
  | 'init'
  | 'openrc'
  | 'ssh'
  | 'postgres'
  | 'stock'
  | 'services'
  | 'docker'
  | 'podman'
  | 'balancer'
  | 'website'
  | 'tiers'
  | 'discovery'
  | 'resolver'
  | 'firewall'
  | 'busybox'
  | 'rules';

type Release = 'bookworm' | 'trixie' | 'forky';

const CACHE = join(homedir(), '.cache', 'opsbro-hosts');
const ALWAYS = ['curl', 'ca-certificates', 'iproute2', 'procps', 'libatomic1'];
const PACKAGES: Record<RootKind, readonly string[]> = {
  systemd: ['systemd', 'systemd-sysv'],
  ssh: ['openssh-server', 'sudo'],
  postgres: ['postgresql', 'sudo'],
  services: [
    ...['dbus', 'cron', 'logrotate', 'nginx', 'redis-server', 'openssh-server'],
    ...['iputils-ping', 'nftables', 'monitoring-plugins-basic'],
  ],
  docker: ['docker.io', 'docker-cli', 'busybox-static'],
  podman: [
    'dbus',
    'docker.io',
    'docker-cli',
    'busybox-static',
    'podman',
    'podman-compose',
    'nftables',
  ],
  balancer: ['dbus', 'haproxy'],
  website: ['dbus', 'python3', 'python3-apt'],
  tiers: ['dbus', 'python3', 'python3-apt'],
  discovery: ['dbus'],
  resolver: ['systemd', 'systemd-sysv', 'dbus', 'systemd-resolved'],
  firewall: ['dbus', 'firewalld', 'ufw', 'nftables'],
  // Without the second, sshd would bring systemd.
  busybox: ['busybox', 'systemd-standalone-sysusers', 'openssh-server'],
  rules: ['cron', 'nftables', 'kmod', 'libxml2'],
  // A final minus removes a package.
  stock: ['systemd', 'systemd-sysv', 'wget', 'curl-'],
  init: ['sysvinit-core'],
  openrc: ['openrc'],
};
/** Packages that are only unpacked: installed, they would bring Perl and Python. */
const UNPACKED: Partial<Record<RootKind, string>> = { rules: 'git nfs-kernel-server' };
/** Hosts have no route out, so `services` keeps these in `/var/cache/optional/NAME`. */
export const OPTIONAL_PACKAGES = [
  'mariadb-server',
  'caddy',
  'apache2',
  'supervisor',
  'libpam-systemd',
] as const;
/** Roots that extend another. */
const BASE: Partial<Record<RootKind, RootKind>> = {
  ssh: 'systemd',
  postgres: 'systemd',
  services: 'postgres',
  docker: 'services',
  podman: 'systemd',
  balancer: 'systemd',
  website: 'ssh',
  tiers: 'ssh',
  discovery: 'systemd',
  firewall: 'systemd',
  busybox: 'openrc',
  rules: 'ssh',
  openrc: 'init',
};

// On a loaded machine, these steps take longer than `must` allows.
const patiently = promisify(execFile);

/**
 * A minimal Debian without Node, built once and cached. It is the read-only lower layer of every
 * test host.
 * @returns its directory
 */
export function debianRoot(kind: RootKind): Promise<string> {
  const release = kind === 'stock' || kind === 'resolver' ? 'bookworm' : 'trixie';
  const base = BASE[kind];
  const build = async (draft: string) => {
    await extendRoot(draft, PACKAGES[kind], base ? debianRoot(base) : bootstrappedRoot(release));
    if (kind === 'services') await downloadOptional(draft);
    if (kind === 'website') await mirrorLocally(draft, 'nginx haproxy cron');
    if (kind === 'tiers')
      await mirrorLocally(draft, 'postgresql python3-psycopg2 haproxy nftables');
    if (kind === 'discovery') await mirrorLocally(draft, 'redis-server systemd-resolved');
    if (UNPACKED[kind] !== undefined) await unpack(draft, UNPACKED[kind]);
  };
  return cachedRoot(kind, build, release);
}

function unpack(draft: string, packages: string): Promise<unknown> {
  const script = `cd /tmp; apt-get download ${packages}
    for file in *.deb; do dpkg-deb --fsys-tarfile "$file" | tar -x --keep-directory-symlink -C /; done
    rm *.deb`;
  return patiently('chroot', [draft, 'sh', '-ec', script]);
}

function downloadOptional(draft: string): Promise<unknown> {
  const script = `for name in ${OPTIONAL_PACKAGES.join(' ')}; do
      apt-get install -y --no-install-recommends --download-only $name
      mkdir -p /var/cache/optional/$name; mv /var/cache/apt/archives/*.deb /var/cache/optional/$name
    done; apt-get clean`;
  return patiently('chroot', [draft, 'sh', '-ec', script]);
}

/** Replaces apt's sources with a directory of these packages and their missing dependencies. */
function mirrorLocally(draft: string, packages: string): Promise<unknown> {
  const script = `apt-get install -y --no-install-recommends --download-only ${packages}
    mkdir /srv/repository; cd /srv/repository
    for download in /var/cache/apt/archives/*.deb; do
      file=$(dpkg-deb --field "$download" Package).deb; mv "$download" $file
      dpkg-deb --field $file
      echo "Filename: ./$file"; stat -c 'Size: %s' $file
      echo "SHA256: $(sha256sum $file | cut -c -64)"; echo
    done >Packages
    echo 'deb [trusted=yes] copy:/srv/repository ./' >/etc/apt/sources.list
    apt-get update; apt-get clean`;
  return patiently('chroot', [draft, 'sh', '-ec', script]);
}

export const ROOT_KINDS = Object.keys(PACKAGES) as RootKind[];

export async function cachedRoot(
  name: string,
  build: (draft: string) => Promise<unknown>,
  release: Release = 'trixie',
): Promise<string> {
  const directory = join(CACHE, `${release}-${name}`);
  if (existsSync(directory)) return directory;
  mkdirSync(CACHE, { recursive: true });
  const draft = `${directory}.draft`;
  rmSync(draft, { recursive: true, force: true });
  await build(draft);
  renameSync(draft, directory);
  return directory;
}

/** Copies a root, by default the one without an init system, and installs packages in the copy. */
export async function extendRoot(
  draft: string,
  packages: readonly string[],
  base: Promise<string> = bootstrappedRoot(),
): Promise<void> {
  await patiently('cp', ['-a', await base, draft]);
  await patiently('chroot', [
    ...[
      draft,
      'env',
      'DEBIAN_FRONTEND=noninteractive',
      'LC_ALL=C.UTF-8',
      'apt-get',
      'install',
      '-y',
    ],
    ...['--no-install-recommends', '--option=Dpkg::Options::=--force-unsafe-io', ...packages],
  ]);
  await must('chroot', draft, 'apt-get', 'clean');
}

/** The root without an init system. */
export function bootstrappedRoot(release: Release = 'trixie'): Promise<string> {
  return cachedRoot('minimal', (draft) => bootstrap(draft, release), release);
}

function bootstrap(draft: string, release: Release): Promise<unknown> {
  return patiently('debootstrap', [
    '--variant=minbase',
    `--include=${ALWAYS.join(',')}`,
    release,
    draft,
    // An older debootstrap does not know newer releases, which all use the script of sid.
    ...(release === 'forky' ? ['http://deb.debian.org/debian', 'sid'] : []),
  ]);
}
