import { existsSync } from 'node:fs';
import { release } from 'node:os';
import { DNF5 } from '@/agent/collectors/service/dnf-updates';
import {
  MANAGERS,
  type PackageManager,
} from '@/agent/compliance/inspection/packages/package-managers';
import { AppError } from '@/common/base/errors';
import { aptPlan, unusedKernels } from './apt-plan';
import { dnfPlan } from './dnf-plan';
import type { PlanRequest, Query, UpdatePlan } from './update-plan';

/** The commands with which one package manager updates a host. None of them prompts. */
export interface UpdateManager {
  readonly refresh: readonly string[];
  /** Installed versions by package name. Several versions of a name are separated by spaces. */
  installed(query: Query): Promise<Map<string, string>>;
  plan(request: PlanRequest): Promise<UpdatePlan>;
  /** Packages whose installation began and did not finish. */
  broken(query: Query): Promise<string[]>;
  /** @param names undefined for all packages */
  upgrade(names: readonly string[] | undefined, isDownloadOnly: boolean): string[];
  readonly kernels: {
    /** Kernel packages to remove before installing another, and the command that does so. */
    unused(query: Query): Promise<{ names: readonly string[]; command: readonly string[] }>;
    /** How to free space in /boot. */
    readonly fix: string;
  };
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
  if (found?.name === 'dnf') return dnf(found, exists(DNF5));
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
    plan: aptPlan,
    async broken(query) {
      const unfinished = /^(?:half-installed|unpacked|half-configured) (\S+) (\S+)$/gm;
      return [...versionsIn(await query(...DPKG_LIST), unfinished).keys()];
    },
    upgrade: (names, isDownloadOnly) => [
      ...(names === undefined || isDownloadOnly ? [] : ['sh', '-c', KEEP_MARKS, 'sh']),
      ...[...command, '--no-remove', ...(isDownloadOnly ? ['--download-only'] : [])],
      ...(names === undefined ? ['dist-upgrade'] : ['--only-upgrade', 'install', '--', ...names]),
    ],
    kernels: {
      async unused(query) {
        const names = await unusedKernels(query, release());
        const remove = ['-o', 'APT::Get::AutomaticRemove=0', 'remove', '--', ...names];
        return { names, command: [...command, ...remove] };
      },
      fix: `Run "apt-get purge linux-image-VERSION" for an old kernel other than ${release()}.`,
    },
    needsReboot: undefined,
  };
}

function dnf({ name }: PackageManager, isDnf5: boolean): UpdateManager {
  const program = [name, '--setopt=exit_on_lock=1'];
  const command = [...program, '--assumeyes'];
  const format = ['--queryformat', '%{name} %{evr}\n'];
  return {
    refresh: [...command, '--refresh', '--setopt=*.skip_if_unavailable=0', 'makecache'],
    installed: async (query) => versionsIn(await query('rpm', '-qa', ...format), /^(\S+) (\S+)$/gm),
    plan: (request) => dnfPlan(program, request, isDnf5),
    // rpm has no state between installed and absent.
    broken: async () => [],
    upgrade: (names, isDownloadOnly) => [
      ...[...command, 'upgrade', ...(isDownloadOnly ? ['--downloadonly'] : [])],
      ...(names ?? []),
    ],
    kernels: {
      // dnf removes the oldest kernel itself, but only after it has installed the new one.
      unused: async () => ({ names: [], command: [] }),
      fix: 'Run "dnf remove --oldinstallonly" to remove old kernels.',
    },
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
