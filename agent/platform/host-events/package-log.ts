import type { HostEvent } from '@/common/compliance/drift-cause';

interface PackageLog {
  readonly path: string;
  readonly read: (lines: readonly string[]) => HostEvent[];
}

const WORDS: Readonly<Record<string, string>> = {
  install: 'installed',
  upgrade: 'upgraded',
  remove: 'removed',
  purge: 'purged',
  uninstall: 'removed',
  Installing: 'installed',
  Upgrading: 'upgraded',
  Downgrading: 'downgraded',
  Purging: 'removed',
  Installed: 'installed',
  Upgraded: 'upgraded',
  Upgrade: 'upgraded',
  Erased: 'removed',
  Erase: 'removed',
  Removed: 'removed',
  Downgraded: 'downgraded',
  Downgrade: 'downgraded',
  installed: 'installed',
  upgraded: 'upgraded',
  removed: 'removed',
  downgraded: 'downgraded',
};

export const PACKAGE_LOGS: readonly PackageLog[] = [
  { path: '/var/log/dpkg.log', read: byLine(readDpkgLine) },
  { path: '/var/log/dnf.rpm.log', read: byLine(readDnfLine) },
  { path: '/var/log/dnf5.log', read: byLine(readDnf5Line) },
  { path: '/var/log/pacman.log', read: byLine(readPacmanLine) },
  { path: '/var/log/apk.log', read: readApkLog },
];

function byLine(read: (line: string) => HostEvent | undefined): PackageLog['read'] {
  return (lines) => lines.flatMap((line) => read(line) ?? []);
}

/** dnf5 logs an upgrade as an installation and a removal. */
function readDnf5Line(line: string): HostEvent | undefined {
  const [, at = '', action = '', name = ''] =
    /^(\S+) \[\d+\] INFO RPM callback (\w+) start "([^"]+)"/.exec(line) ?? [];
  return traceOf(at.replace(/([+-]\d\d)(\d\d)$/, '$1:$2'), name, '', action);
}

/** Only the first line of each apk run has a timestamp, in UTC. */
function readApkLog(lines: readonly string[]): HostEvent[] {
  let at = '';
  return lines.flatMap((line) => {
    const [, day, time] = /^Running `.*` at (\S+) (\S+)$/.exec(line) ?? [];
    if (day !== undefined) at = `${day}T${time}Z`;
    const [, action = '', name = '', version = ''] =
      /^\( *\d+\/\d+\) (\w+) (\S+) \((?:\S+ -> )?(\S+)\)/.exec(line) ?? [];
    return traceOf(at, name, version, action) ?? [];
  });
}

/** `2026-12-23 10:00:01 upgrade nginx:amd64 1.22.1-8 1.22.1-9`, in local time. */
function readDpkgLine(line: string): HostEvent | undefined {
  const [day, time, does = '', name = '', was = '', is = ''] = line.split(' ');
  if (!/^(install|upgrade|remove|purge)$/.test(does)) return undefined;
  const version = does === 'remove' || does === 'purge' ? was : is;
  return traceOf(`${day}T${time}`, name.replace(/:.*/, ''), version, does);
}

/** `2026-12-23T10:00:01+0000 SUBDEBUG Upgrade: nginx-1:1.20.1-14.el9.x86_64` */
export function readDnfLine(line: string): HostEvent | undefined {
  const [, at = '', does = '', name = ''] = /^(\S+) \w+ (\w+): (\S+)$/.exec(line) ?? [];
  return traceOf(at.replace(/([+-]\d\d)(\d\d)$/, '$1:$2'), name, '', does);
}

/** `[2026-12-23T10:00:01+0000] [ALPM] upgraded nginx (1.24.0-1 -> 1.24.0-2)` */
export function readPacmanLine(line: string): HostEvent | undefined {
  const found = /^\[(\S+)\] \[ALPM\] (\w+) (\S+) \((.*)\)$/.exec(line);
  const [, at = '', does = '', name = '', versions = ''] = found ?? [];
  const version = versions.split(' -> ').at(-1) ?? '';
  return traceOf(at.replace(/([+-]\d\d)(\d\d)$/, '$1:$2'), name, version, does);
}

function traceOf(at: string, name: string, version: string, does: string): HostEvent | undefined {
  const atMs = Date.parse(at);
  const word = Object.hasOwn(WORDS, does) ? WORDS[does] : undefined;
  if (word === undefined || name === '' || Number.isNaN(atMs)) return undefined;
  const what = version === '' || version === '<none>' ? name : `${name} ${version}`;
  return { atMs, kind: 'package', text: `${what} was ${word}`.slice(0, 512) };
}
