import { compareVersions } from './compare-versions';
import type { FileReader } from './files/file-reader';

/** An additional package repository. */
export interface Repository {
  readonly name: string;
  readonly url: string;
  /** apt: `bookworm`, or `./` for a flat repository. */
  readonly suite: string;
  /** apt: `main contrib`. */
  readonly components: string;
  /** The public signing key, ASCII-armoured; PEM for apk. */
  readonly key: string;
}

interface RepositoryFile {
  readonly path: string;
  readonly content: string;
}

/** A package manager, detected by a file unique to it. */
export interface PackageManager {
  readonly name: string;
  readonly sign: string;
  /** All commands are non-interactive and keep modified configuration files. */
  readonly install: readonly string[];
  /** Absent, like `remove`, if the change cannot be applied to the running system. */
  readonly upgrade?: readonly string[];
  readonly remove?: readonly string[];
  /** Updates the package index. */
  readonly refresh: readonly string[];
  /** Informational exit codes. */
  readonly okCodes?: readonly number[];
  /** The files that configure a repository; `undefined` if unsupported. */
  readonly sources?: (repository: Repository, managerVersion?: string) => readonly RepositoryFile[];
  /** Imports the signing key, where a key file alone is not enough. */
  readonly trust?: (repository: Repository) => readonly string[];
}

const LOCK_WAIT_SECONDS = 120;
const ZYPPER = ['env', `ZYPP_LOCK_TIMEOUT=${LOCK_WAIT_SECONDS}`, 'zypper', '--non-interactive'];
const APT = [
  // On Ubuntu, apt's needrestart hook would restart services by itself.
  ...[
    'env',
    'DEBIAN_FRONTEND=noninteractive',
    'NEEDRESTART_SUSPEND=1',
    'apt-get',
    '--yes',
    '--quiet',
  ],
  ...['-o', 'Dpkg::Options::=--force-confdef', '-o', 'Dpkg::Options::=--force-confold'],
  ...['-o', `DPkg::Lock::Timeout=${LOCK_WAIT_SECONDS}`],
];

/** A blank line would end the paragraph, so it is written as a dot; see sources.list(5). */
function indented(key: string): string {
  const lines = key.trim().split('\n');
  return lines.map((line) => ` ${line.trim() === '' ? '.' : line.trim()}\n`).join('');
}

/** For yum, dnf and zypper. The key needs its own file, because it does not fit on one line. */
function rpmFiles(folder: string, keyPath: (name: string) => string) {
  return ({ name, url, key }: Repository): readonly RepositoryFile[] => {
    const words = [`[${name}]`, `name=${name}`, `baseurl=${url}`, 'enabled=1', 'gpgcheck=1'];
    return [
      { path: keyPath(name), content: `${key.trim()}\n` },
      {
        path: `${folder}/${name}.repo`,
        content: `${words.join('\n')}\ngpgkey=file://${keyPath(name)}\n`,
      },
    ];
  };
}

const redHatKey = (name: string) => `/etc/pki/rpm-gpg/RPM-GPG-KEY-${name}`;
/** SUSE has no key directory. Only `.repo` files are read from this one. */
const suseKey = (name: string) => `/etc/zypp/repos.d/${name}.key`;

/** dnf5 before 5.4.3 rejects `--`. Package names are validated and cannot look like options. */
function dnfLike(name: string): PackageManager {
  return {
    name,
    sign: `/usr/bin/${name}`,
    install: [name, '--assumeyes', 'install'],
    upgrade: [name, '--assumeyes', 'upgrade'],
    remove: [name, '--assumeyes', 'remove'],
    refresh: [name, '--assumeyes', 'makecache'],
    sources: rpmFiles('/etc/yum.repos.d', redHatKey),
  };
}

const APT_INLINE_KEY_VERSION = '2.3.10';

function aptFiles(
  { name, url, suite, components, key }: Repository,
  version = APT_INLINE_KEY_VERSION,
): readonly RepositoryFile[] {
  const path = `/etc/apt/sources.list.d/${name}.sources`;
  const parts = suite.endsWith('/') ? '' : `Components: ${components}\n`;
  const head = `Types: deb\nURIs: ${url}\nSuites: ${suite}\n${parts}Signed-By:`;
  if (compareVersions(version, APT_INLINE_KEY_VERSION) >= 0)
    return [{ path, content: `${head}\n${indented(key)}` }];
  // These versions have no /etc/apt/keyrings, and trusted.gpg.d would apply to every repository.
  const keyPath = `/etc/apt/opsbro-${name}.asc`;
  return [
    { path: keyPath, content: `${key.trim()}\n` },
    { path, content: `${head} ${keyPath}\n` },
  ];
}

export const MANAGERS: readonly PackageManager[] = [
  {
    name: 'apt',
    sign: '/usr/bin/apt-get',
    install: [...APT, 'install', '--'],
    upgrade: [...APT, 'install', '--'],
    remove: [...APT, 'remove', '--'],
    refresh: ['apt-get', '--quiet', 'update'],
    sources: aptFiles,
  },
  // CoreOS also ships dnf, which cannot write to its read-only /usr.
  {
    name: 'rpm-ostree',
    sign: '/run/ostree-booted',
    install: ['rpm-ostree', 'install', '--apply-live', '--assumeyes', '--idempotent'],
    refresh: ['rpm-ostree', 'refresh-md'],
    sources: rpmFiles('/etc/yum.repos.d', redHatKey),
  },
  dnfLike('dnf'),
  dnfLike('yum'),
  {
    name: 'zypper',
    sign: '/usr/bin/zypper',
    install: [...ZYPPER, 'install', '--'],
    upgrade: [...ZYPPER, 'update', '--'],
    remove: [...ZYPPER, 'remove', '--'],
    refresh: [...ZYPPER, 'refresh'],
    // Updates pending, reboot or restart needed, repository skipped, scriptlet failed.
    okCodes: [100, 101, 102, 103, 106, 107],
    sources: rpmFiles('/etc/zypp/repos.d', suseKey),
    // Non-interactive zypper accepts a new key only if it accepts every key that a repository
    // offers.
    trust: ({ name }) => ['rpm', '--import', suseKey(name)],
  },
  {
    name: 'apk',
    sign: '/etc/apk/world',
    install: ['apk', 'add', '--'],
    upgrade: ['apk', 'add', '--upgrade', '--'],
    remove: ['apk', 'del', '--'],
    refresh: ['apk', 'update'],
  },
  {
    name: 'pacman',
    sign: '/usr/bin/pacman',
    install: ['pacman', '--noconfirm', '-S', '--needed', '--'],
    upgrade: ['pacman', '--noconfirm', '-S', '--'],
    remove: ['pacman', '--noconfirm', '-R', '--'],
    refresh: ['pacman', '--noconfirm', '-Sy'],
  },
];

/** This host's package manager; `undefined` if none is supported. */
export async function findPackageManager(files: FileReader): Promise<PackageManager | undefined> {
  for (const manager of MANAGERS) {
    if ((await files.facts(manager.sign)) !== undefined) return manager;
  }
  return undefined;
}
