import type { TrackedFiles } from '../privileges/tracked-files';
import { configLines } from './config-lines';
import { type Unknown, unknown } from './finding';

/** For each kind of data, a source other than the local files; see nsswitch.conf(5). */
export interface NameServices {
  readonly accounts: Unknown | undefined;
  readonly sudoers: Unknown | undefined;
  readonly netgroups: Unknown | undefined;
  readonly hasSssd: boolean;
}

/** Where nss-systemd(8) finds accounts that can log in. Its dynamic service users cannot. */
const USER_RECORDS = [
  ...['/etc/userdb', '/run/userdb', '/run/host/userdb', '/usr/lib/userdb'],
  '/var/lib/systemd/home',
];

export function readNameServices(files: TrackedFiles): NameServices {
  const lines = configLines(files, '/etc/nsswitch.conf');
  const hasSssd = [...files.paths('/etc/sssd'), ...files.paths('/etc/sssd/conf.d')].some((path) =>
    path.endsWith('.conf'),
  );
  const isUnused: Readonly<Record<string, () => boolean>> = {
    sss: () => !hasSssd,
    systemd: () =>
      !USER_RECORDS.flatMap((directory) => files.paths(directory)).some((path) =>
        /\.(?:user|membership|identity)$/.test(path),
      ),
  };
  const doubtOf = (databases: RegExp): Unknown | undefined =>
    lines.flatMap(({ source, text }) => {
      const [database = '', list = ''] = text.split(/\s*:(.*)/);
      if (!databases.test(database)) return [];
      const sources = list.replace(/\[[^\]]*\]/g, ' ').match(/\S+/g) ?? [];
      const other = sources.find((name) => !isLocal(name) && isUnused[name]?.() !== true);
      if (other !== undefined) return unknown(source, `${database} also uses ${other}`);
      return sources.some(isLocal) ? [] : unknown(source, `${database} does not use files`);
    })[0];
  return {
    hasSssd,
    accounts: doubtOf(/^(?:passwd|group|shadow|initgroups)$/) ?? compatEntry(files),
    sudoers: doubtOf(/^sudoers$/i),
    netgroups: doubtOf(/^netgroup$/),
  };
}

function isLocal(source: string): boolean {
  return source === 'files' || source === 'compat';
}

/** With the source `compat`, such a line adds or removes NIS accounts. */
function compatEntry(files: TrackedFiles): Unknown | undefined {
  return ['/etc/passwd', '/etc/group'].flatMap((path) => {
    const at = files
      .text(path)
      .split('\n')
      .findIndex((line) => /^[+-]/.test(line));
    return at === -1 ? [] : unknown(`${path}:${at + 1}`, 'this entry refers to NIS');
  })[0];
}
