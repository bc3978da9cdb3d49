import { existsSync } from 'node:fs';
import { MANAGERS, type PackageManager } from '@/agent/compliance/package-managers';
import { AppError } from '@/common/base/errors';

/** Runs a read-only command. @returns its output @throws {AppError} if it fails */
export type Query = (...words: string[]) => Promise<string>;

/** The commands with which one package manager updates a host. None of them prompts. */
export interface UpdateManager {
  readonly refresh: readonly string[];
  /** Installed versions by package name. Several versions of a name are separated by spaces. */
  installed(query: Query): Promise<Map<string, string>>;
  /** Candidate versions by package name, without held, pinned and excluded packages. */
  pending(query: Query): Promise<Map<string, string>>;
  held(query: Query): Promise<string[]>;
  /** Packages whose installation began and did not finish. */
  broken(query: Query): Promise<string[]>;
  /** @param names undefined for all packages */
  upgrade(names: readonly string[] | undefined, isDownloadOnly: boolean): string[];
  /** Packages that need a reboot and leave no flag file. */
  readonly needsReboot: RegExp | undefined;
}

const DPKG_FIELDS = ['db:Status-Status', 'binary:Package', 'Version'].map((name) => `\${${name}}`);
const DPKG_LIST = ['dpkg-query', '--show', `--showformat=${DPKG_FIELDS.join(' ')}\n`];
/** Naming an unused package marks it as manually installed, so it would never be removed. */
const KEEP_MARKS = `auto=$(apt-mark showauto); "$@"; code=$?
[ -z "$auto" ] || apt-mark auto $auto >/dev/null 2>&1; exit $code`;
const MANUAL = 'Update this host with its own tools.';

/** @throws {AppError} INVALID with the name of an unsupported package manager */
export function findUpdateManager(exists: (path: string) => boolean = existsSync): UpdateManager {
  const found = MANAGERS.find(({ sign }) => exists(sign));
  if (found?.name === 'apt') return apt(found);
  if (found?.name === 'dnf') return dnf(found);
  const other = found?.name ?? (process.platform === 'win32' ? 'Windows Update' : undefined);
  const what = other === undefined ? 'this host has neither' : `this host uses ${other}`;
  throw new AppError('INVALID', `Patching supports apt and dnf, but ${what}. ${MANUAL}`);
}

function apt({ install }: PackageManager): UpdateManager {
  const [env = '', ...words] = install.slice(0, install.indexOf('install'));
  const command = [
    ...[env, 'APT_LISTCHANGES_FRONTEND=none', 'APT_LISTBUGS_FRONTEND=none', 'UCF_FORCE_CONFFOLD=1'],
    ...words,
    // The caller waits for the lock. Without a terminal, a script that prompts fails at once.
    ...['-o', 'DPkg::Lock::Timeout=0', '-o', 'Dpkg::Use-Pty=0'],
  ];
  return {
    refresh: [...command, '-o', 'APT::Update::Error-Mode=any', 'update'],
    async installed(query) {
      const text = await query(...DPKG_LIST);
      const native = `:${(await query('dpkg', '--print-architecture')).trim()}`;
      return versionsIn(
        text.replaceAll(`${native} `, ' '),
        /^(?!config-files|not-installed)\S+ (\S+) (\S+)$/gm,
      );
    },
    pending: async (query) =>
      versionsIn(
        await query('apt-get', '--simulate', 'dist-upgrade'),
        /^Inst (\S+) \[[^\]]+\] \((\S+)/gm,
      ),
    async broken(query) {
      const unfinished = /^(?:half-installed|unpacked|half-configured) (\S+) (\S+)$/gm;
      return [...versionsIn(await query(...DPKG_LIST), unfinished).keys()];
    },
    held: async (query) => (await query('apt-mark', 'showhold')).split('\n').filter(Boolean),
    upgrade: (names, isDownloadOnly) => [
      ...(names === undefined || isDownloadOnly ? [] : ['sh', '-c', KEEP_MARKS, 'sh']),
      ...[...command, '--no-remove', ...(isDownloadOnly ? ['--download-only'] : [])],
      ...(names === undefined ? ['dist-upgrade'] : ['--only-upgrade', 'install', '--', ...names]),
    ],
    needsReboot: undefined,
  };
}

function dnf({ name }: PackageManager): UpdateManager {
  const command = [name, '--assumeyes', '--setopt=exit_on_lock=1'];
  const format = ['--queryformat', '%{name} %{evr}\n'];
  const upgrades = async (query: Query, ...options: string[]) =>
    versionsIn(
      await query(
        ...command,
        '--quiet',
        ...options,
        'repoquery',
        '--upgrades',
        ...format,
        '--latest-limit=1',
      ),
      /^(\S+) (\S+-\S+)$/gm,
    );
  return {
    refresh: [...command, '--refresh', '--setopt=*.skip_if_unavailable=0', 'makecache'],
    installed: async (query) => versionsIn(await query('rpm', '-qa', ...format), /^(\S+) (\S+)$/gm),
    async pending(query) {
      // Unlike repoquery, this applies version locks and module streams. Exit code 100 lists updates.
      const script = '"$@"; [ $? = 100 ] || "$@"';
      const text = await query('sh', '-c', script, 'sh', ...command, '--quiet', 'check-update');
      const [updates = ''] = text.split(/^Obsoleting packages/im);
      return versionsIn(updates, /^(\S+)\.\w+\s+(\d\S*-\S+)\s+\S+\s*$/gm);
    },
    // rpm has no state between installed and absent.
    broken: async () => [],
    async held(query) {
      const pending = await this.pending(query);
      // dnf 4 understands "all", and dnf 5 the asterisk.
      const all = await upgrades(query, '--setopt=disable_excludes=all,*');
      return [...all.keys()].filter((one) => !pending.has(one));
    },
    upgrade: (names, isDownloadOnly) => [
      ...[...command, 'upgrade', ...(isDownloadOnly ? ['--downloadonly'] : [])],
      ...(names ?? []),
    ],
    needsReboot:
      /^(?:kernel(?:-core|-rt|-uek)?|glibc|systemd|dbus(?:-broker|-daemon)?|linux-firmware|microcode_ctl)$/,
  };
}

function versionsIn(text: string, row: RegExp): Map<string, string> {
  const versions = new Map<string, string[]>();
  for (const [, name = '', version = ''] of text.matchAll(row)) {
    versions.set(name, [...new Set([...(versions.get(name) ?? []), version])]);
  }
  return new Map([...versions].map(([name, all]) => [name, all.sort().join(' ')]));
}
