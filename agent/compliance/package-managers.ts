import { compareVersions } from './compare-versions';
import type { FileReader } from './files/file-reader';

/** Where packages come from besides those of the system. */
export interface Repository {
  readonly name: string;
  readonly url: string;
  /** apt: `bookworm`, or `./` for one without parts. */
  readonly suite: string;
  /** apt: `main contrib`. */
  readonly components: string;
  /** The public key of whoever signs it, in ASCII armour; for apk its PEM. */
  readonly key: string;
}

interface RepositoryFile {
  readonly path: string;
  readonly content: string;
}

/** The program that installs packages, known by a file that only it has. */
export interface PackageManager {
  readonly name: string;
  readonly sign: string;
  /** None of them asks anything, and all keep the configuration that people changed. */
  readonly install: readonly string[];
  /** Absent, like `remove`, if the change cannot be applied to the running system. */
  readonly upgrade?: readonly string[];
  readonly remove?: readonly string[];
  /** Reads what there is to install by now. */
  readonly refresh: readonly string[];
  /** Informational exit codes. */
  readonly okCodes?: readonly number[];
  /** What makes a repository one of its sources; `undefined` where that is not known here. */
  readonly sources?: (repository: Repository, managerVersion?: string) => readonly RepositoryFile[];
  /** Makes the key one that it trusts, where a file beside the repository does not. */
  readonly trust?: (repository: Repository) => readonly string[];
}

const LOCK_WAIT_SECONDS = 120;
const ZYPPER = ['env', `ZYPP_LOCK_TIMEOUT=${LOCK_WAIT_SECONDS}`, 'zypper', '--non-interactive'];
const APT = [
  ...['env', 'DEBIAN_FRONTEND=noninteractive', 'apt-get', '--yes', '--quiet'],
  ...['-o', 'Dpkg::Options::=--force-confdef', '-o', 'Dpkg::Options::=--force-confold'],
  ...['-o', `DPkg::Lock::Timeout=${LOCK_WAIT_SECONDS}`],
];

/** A blank line ends a paragraph, and so stands as a dot; see sources.list(5). */
function indented(key: string): string {
  const lines = key.trim().split('\n');
  return lines.map((line) => ` ${line.trim() === '' ? '.' : line.trim()}\n`).join('');
}

/** Of yum, dnf and zypper. The key lies in a file of its own, since a line has no room for it. */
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
/** SUSE has no folder for them; of this one only `.repo` files are read. */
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

const MANAGERS: readonly PackageManager[] = [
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
    // Without a person it takes no new key, unless it were to take any that a repository shows.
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

/** What installs packages here; `undefined` where nothing known does. */
export async function findPackageManager(files: FileReader): Promise<PackageManager | undefined> {
  for (const manager of MANAGERS) {
    if ((await files.facts(manager.sign)) !== undefined) return manager;
  }
  return undefined;
}
