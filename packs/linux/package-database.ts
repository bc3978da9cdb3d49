import { STATUS_FILE } from '@/agent/collectors/debian/dpkg-status';
import type { Host } from '@/agent/collectors/host';
import { readInstalledPackages } from './debian/installed-packages';
import { perHost } from './per-host';
import { queryOn } from './updates/query-updates';

const APK_DATABASE = '/lib/apk/db/installed';
const PACMAN_DATABASE = '/var/lib/pacman/local';
export const RPM_DATABASES = ['/usr/lib/sysimage/rpm', '/var/lib/rpm'].flatMap((folder) =>
  ['rpmdb.sqlite', 'Packages.db', 'Packages'].map((file) => `${folder}/${file}`),
);

const cache = perHost<{ packages?: readonly string[]; mark?: string }>(() => ({}));

/** The path of the database of dpkg, apk, pacman or rpm. */
export function packageDatabase(host: Host): string | undefined {
  // dpkg installed as a tool on another distribution has an empty database.
  return [STATUS_FILE, APK_DATABASE, PACMAN_DATABASE, ...RPM_DATABASES].find(
    (path) => host.exists(path) && (path !== STATUS_FILE || host.sizeBytes(path) !== 0),
  );
}

/** The program that owns a database: `dpkg`, `apk`, `pacman` or `rpm`. */
export function managerOf(file: string): string {
  const others = { [STATUS_FILE]: 'dpkg', [APK_DATABASE]: 'apk', [PACMAN_DATABASE]: 'pacman' };
  return Object.entries(others).find(([path]) => path === file)?.[1] ?? 'rpm';
}

/** Sorted entries such as `bash 5.2.15-2`, reread when the database changes. */
export async function installedPackages(
  host: Host,
  file: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const known = cache(host);
  const mark = `${host.modifiedMs(file)} ${host.sizeBytes(`${file}-wal`)}`;
  if (known.packages === undefined || known.mark !== mark) {
    known.packages = await readPackages(host, file, signal);
    known.mark = mark;
  }
  return known.packages;
}

async function readPackages(
  host: Host,
  file: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (file === STATUS_FILE) return fromDpkg(host);
  if (file === APK_DATABASE) return fromApk(host.readText(file));
  if (file === PACMAN_DATABASE)
    return host
      .list(file)
      .flatMap((name) => /^(.+)-([^-]+-[^-]+)$/.exec(name)?.slice(1).join(' ') ?? [])
      .sort();
  return fromRpm(
    await queryOn(host, signal)('rpm', '-qa', '--queryformat', '%{name} %{arch} %{evr}\n'),
  );
}

function fromRpm(text: string): readonly string[] {
  const rows = [...text.matchAll(/^(\S+) (\S+) (\S+)$/gm)];
  // rpm exits with 0 even if it cannot open its database.
  if (rows.length === 0) throw new Error('rpm listed no packages; run rpm -qa to see why');
  const own = ['noarch', rows.find(([, name]) => name === 'rpm')?.[2]];
  return rows
    .filter(([, name]) => name !== 'gpg-pubkey')
    .map(([, name, arch, version]) => `${name}${own.includes(arch) ? '' : `:${arch}`} ${version}`)
    .sort();
}

async function fromDpkg(host: Host): Promise<readonly string[]> {
  const { packages, architecture } = await readInstalledPackages(host);
  const own = `:${architecture}`;
  return [...packages]
    .map(
      ([key, { version }]) => `${key.endsWith(own) ? key.slice(0, -own.length) : key} ${version}`,
    )
    .sort();
}

/** @param text stanzas with `P:` and the name of a package, `V:` and its version, see apk-v2(5). */
export function fromApk(text: string): readonly string[] {
  return text
    .split('\n\n')
    .flatMap((stanza) => {
      const name = /^P:(.+)$/m.exec(stanza)?.[1];
      return name === undefined ? [] : [`${name} ${/^V:(.+)$/m.exec(stanza)?.[1] ?? ''}`.trim()];
    })
    .sort();
}
