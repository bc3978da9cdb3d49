import { ACCEPT_UPDATES, checkUpdate } from '@/agent/collectors/service/dnf-updates';
import { compareVersions } from './compare-versions';

/** Runs a program. @returns its complete output @throws {AppError} if it fails */
export type Query = (...words: string[]) => Promise<string>;

export interface Candidates {
  /** By package name, the version to which the package manager would upgrade. */
  readonly newer: ReadonlyMap<string, string>;
  /** A package that no repository offers, where the manager shows that. */
  readonly unavailable?: string | undefined;
}

/** How a package manager's index is queried and refreshed for `latest`. */
export interface PackageIndex {
  /** Reads only the local index. */
  readonly candidates: (names: readonly string[], query: Query) => Promise<Candidates>;
  /** Fails unless every repository responds. */
  readonly refresh: readonly string[];
  /** The files, or directories of files, that define repositories. */
  readonly sources: readonly string[];
  /** The manager downloads an index that is missing from this directory, even for a query. */
  readonly requiredCache?: string;
  /** What else a candidate depends on. */
  readonly inputs: readonly string[];
}

/** Without them, apt would write its cache. */
const APT_IN_MEMORY = ['-o', 'Dir::Cache::pkgcache=', '-o', 'Dir::Cache::srcpkgcache='];

export const INDEXES: Readonly<Record<string, PackageIndex>> = {
  apt: {
    candidates: async (names, query) =>
      aptCandidates(names, await query('apt-cache', ...APT_IN_MEMORY, 'policy', ...names)),
    refresh: ['apt-get', '--quiet', '-o', 'APT::Update::Error-Mode=any', 'update'],
    sources: ['/etc/apt/sources.list', '/etc/apt/sources.list.d'],
    inputs: [
      '/var/lib/apt/lists',
      '/etc/apt/preferences',
      '/etc/apt/preferences.d',
      '/etc/apt/apt.conf.d',
    ],
  },
  dnf: {
    async candidates(names, query) {
      const cached = ['dnf', '--quiet', '--cacheonly', '--setopt=*.skip_if_unavailable=0'];
      const rows = await checkUpdate(
        (...words) => query(...ACCEPT_UPDATES, ...cached, ...words),
        ...names,
      );
      return { newer: new Map([...rows].map(([name, { version }]) => [name, version])) };
    },
    refresh: ['dnf', '--assumeyes', '--refresh', '--setopt=*.skip_if_unavailable=0', 'makecache'],
    sources: ['/etc/yum.repos.d'],
    inputs: ['/var/cache/dnf', '/var/cache/libdnf5', '/etc/dnf'],
  },
  zypper: {
    async candidates(_names, query) {
      // In read-only mode libzypp takes no lock, so the query cannot block an installation.
      const zypper = ['env', 'ZYPP_READONLY_HACK=1', 'zypper', '--non-interactive', '--no-refresh'];
      const text = await query(...zypper, 'list-updates');
      return rowsIn(text, /^v +\|[^|]*\| (\S+) +\| \S+ +\| (\S+)/gm);
    },
    refresh: ['zypper', '--non-interactive', 'refresh'],
    sources: ['/etc/zypp/repos.d'],
    requiredCache: '/var/cache/zypp/raw',
    inputs: ['/var/cache/zypp/solv', '/etc/zypp/locks'],
  },
  apk: {
    candidates: async (names, query) =>
      rowsIn(
        await query('apk', '--no-network', 'version', '-l', '<', ...names),
        /^(\S+)-[^\s-]+-r\d+\s*< (\S+)/gm,
      ),
    refresh: ['apk', 'update'],
    sources: ['/etc/apk/repositories', '/etc/apk/repositories.d', '/lib/apk/repositories.d'],
    inputs: ['/var/cache/apk', '/etc/apk/world'],
  },
  pacman: {
    // It exits with 1 if there is no upgrade.
    candidates: async (names, query) =>
      rowsIn(
        await query('sh', '-c', '"$@" || [ $? = 1 ]', 'sh', 'pacman', '-Qu', '--', ...names),
        /^(\S+) \S+ -> (\S+)$/gm,
      ),
    refresh: ['pacman', '--noconfirm', '-Sy'],
    sources: ['/etc/pacman.conf'],
    inputs: ['/var/lib/pacman/sync'],
  },
};

function rowsIn(text: string, row: RegExp): Candidates {
  return {
    newer: new Map([...text.matchAll(row)].map(([, name = '', version = '']) => [name, version])),
  };
}

/** A pin can make an older version the candidate, which is no upgrade. */
function aptCandidates(names: readonly string[], policy: string): Candidates {
  const newer = new Map<string, string>();
  const offered = new Set<string>();
  for (const section of policy.split(/^(?=\S)/m)) {
    const [, name = '', installed = '', candidate = ''] =
      /^([^\s:]+)\S*:\n +Installed: (\d\S*)\n +Candidate: (\d\S*)/.exec(section) ?? [];
    if (/ Packages$/m.test(section)) offered.add(name);
    if (name !== '' && compareVersions(withEpoch(installed), withEpoch(candidate)) < 0)
      newer.set(name, candidate);
  }
  return { newer, unavailable: names.find((name) => !offered.has(name)) };
}

function withEpoch(version: string): string {
  return version.includes(':') ? version : `0:${version}`;
}
