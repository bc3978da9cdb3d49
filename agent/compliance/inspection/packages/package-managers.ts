import type { FileReader } from '../../files/file-reader';
import { compareVersions } from './compare-versions';
import {
  apkTransaction,
  aptTransaction,
  dnfTransaction,
  pacmanTransaction,
  type ReadTransaction,
  zypperTransaction,
} from './simulation-output';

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
  readonly downgrade?: readonly string[];
  readonly remove?: readonly string[];
  /** Joins a name and a version. Default: `=`. */
  readonly versionSeparator?: string;
  readonly simulator?: {
    /** Turns one of the commands above into a dry run. */
    readonly words: (command: readonly string[], isOffline: boolean) => readonly string[];
    readonly read: ReadTransaction;
  };
  /** Makes a command fail rather than remove any other package. */
  readonly limitRemovals?: (
    command: readonly string[],
    removable: readonly string[],
  ) => readonly string[];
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

/** Inserts options after the first occurrence of a word. */
function withOptions(
  command: readonly string[],
  after: string,
  options: readonly string[],
): string[] {
  return command.toSpliced(command.indexOf(after) + 1, 0, ...options);
}

const APT_KEEP_UNUSED = ['-o', 'APT::Get::AutomaticRemove=0'];

/**
 * The host can change after a simulation, while apt waits for its lock. The hook receives the final
 * transaction before dpkg does; see Pre-Install-Pkgs in apt.conf(5).
 */
function limitAptRemovals(command: readonly string[], removable: readonly string[]): string[] {
  const hook = `awk '$5 == "**REMOVE**" && !index(" ${removable.join(' ')} ", " " $1 " ") { print "would remove", $1; code = 1 } END { exit code }' >&2`;
  const options =
    removable.length === 0
      ? ['--no-remove']
      : ['-o', `DPkg::Pre-Install-Pkgs::=${hook}`, '-o', 'DPkg::Tools::Options::awk::Version=2'];
  return withOptions(command, '--quiet', [...APT_KEEP_UNUSED, ...options]);
}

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
    downgrade: [name, '--assumeyes', 'downgrade'],
    remove: [name, '--assumeyes', '--setopt=clean_requirements_on_remove=0', 'remove'],
    versionSeparator: '-',
    simulator: {
      words: (command, isOffline) => [
        name,
        '--assumeno',
        ...(isOffline ? ['--cacheonly'] : []),
        ...command.slice(2),
      ],
      read: dnfTransaction,
    },
    // Otherwise dnf5 keeps an index until it expires, after two days by default.
    refresh: [name, '--assumeyes', ...(name === 'dnf' ? ['--refresh'] : []), 'makecache'],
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
    downgrade: [...APT, '--allow-downgrades', 'install', '--'],
    remove: [...APT, 'remove', '--'],
    simulator: {
      words: (command) => withOptions(command, '--quiet', ['--simulate', ...APT_KEEP_UNUSED]),
      read: aptTransaction,
    },
    limitRemovals: limitAptRemovals,
    refresh: ['apt-get', '--quiet', 'update'],
    sources: aptFiles,
  },
  // CoreOS also ships dnf, which cannot write to its read-only /usr.
  {
    name: 'rpm-ostree',
    sign: '/run/ostree-booted',
    install: ['rpm-ostree', 'install', '--apply-live', '--assumeyes', '--idempotent'],
    versionSeparator: '-',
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
    downgrade: [...ZYPPER, 'install', '--oldpackage', '--'],
    remove: [...ZYPPER, 'remove', '--'],
    simulator: {
      words: (command, isOffline) =>
        withOptions(command, 'zypper', isOffline ? ['--no-refresh'] : []).toSpliced(
          -1,
          0,
          '--dry-run',
        ),
      read: zypperTransaction,
    },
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
    downgrade: ['apk', 'add', '--'],
    remove: ['apk', 'del', '--'],
    simulator: { words: (command) => command.toSpliced(-1, 0, '--simulate'), read: apkTransaction },
    refresh: ['apk', 'update'],
  },
  {
    name: 'pacman',
    sign: '/usr/bin/pacman',
    install: ['pacman', '--noconfirm', '-S', '--needed', '--'],
    upgrade: ['pacman', '--noconfirm', '-S', '--'],
    downgrade: ['pacman', '--noconfirm', '-S', '--'],
    remove: ['pacman', '--noconfirm', '-R', '--'],
    simulator: {
      words: (command) => command.toSpliced(-1, 0, '--print', '--print-format', 'target %n'),
      read: pacmanTransaction,
    },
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
