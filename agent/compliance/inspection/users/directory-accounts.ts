import { AppError } from '@/common/base/errors';
import {
  COMPLIANT,
  doubtfulFinding,
  type Finding,
  manualFinding,
} from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import { readLinked } from '../../files/read-linked';
import { type Accounts, parseAccounts, type UserAccount } from '../accounts';
import type { MachineView } from '../machine-view';

const NOT_FOUND = 2;
const USERDB_RECORDS = [
  '/etc/userdb',
  '/run/userdb',
  '/run/host/userdb',
  '/usr/lib/userdb',
  '/var/lib/systemd/home',
];

/** The sources that nsswitch.conf lists besides the local files. */
async function otherSourcesOf(database: 'passwd' | 'group', files: FileReader): Promise<string[]> {
  const { text } = await readLinked('/etc/nsswitch.conf', files);
  const [, sources = ''] =
    new RegExp(`^[ \\t]*${database}[ \\t]*:([^#\\n]*)`, 'm').exec(text) ?? [];
  return sources.split(/\[.*?\]|\s/).filter((source) => !['', 'files'].includes(source));
}

/** A source of users besides /etc/passwd. Distributions list some that are not configured. */
export async function userDirectoryOf(files: FileReader): Promise<string | undefined> {
  const isConfigured: Readonly<Record<string, () => Promise<boolean>>> = {
    systemd: () => hasUserRecords(files),
    compat: async () => /^\+/m.test((await readLinked('/etc/passwd', files)).text),
    sss: async () =>
      [...(await files.names('/etc/sssd')), ...(await files.names('/etc/sssd/conf.d'))].some(
        (name) => name.endsWith('.conf'),
      ),
  };
  for (const source of await otherSourcesOf('passwd', files))
    if ((await isConfigured[source]?.().catch(() => true)) ?? true) return source;
  return undefined;
}

export async function hasUserRecords(files: Pick<FileReader, 'names'>): Promise<boolean> {
  const names = await Promise.all(USERDB_RECORDS.map((directory) => files.names(directory)));
  return names.flat().some((name) => /\.(?:user|identity)$/.test(name));
}

/**
 * Looks up a name that the local files lack, if nsswitch.conf lists another source, such as LDAP.
 * @throws {AppError} INVALID if getent fails
 */
export async function directoryAccounts(
  database: 'passwd' | 'group',
  name: string,
  { files, ask }: MachineView,
): Promise<Accounts> {
  const sources = await otherSourcesOf(database, files);
  // getent would read digits as an ID.
  if (sources.length === 0 || /^\d+$/.test(name)) return parseAccounts('', '');
  const exit = await ask(['getent', database, '--', name]);
  if (exit.is === 'failed' || ![0, NOT_FOUND].includes(exit.code)) {
    const reason = exit.is === 'failed' ? exit.reason : `exit code ${exit.code}`;
    throw new AppError('INVALID', `getent ${database} ${name} failed: ${reason}`);
  }
  return database === 'passwd' ? parseAccounts(exit.stdout, '') : parseAccounts('', exit.stdout);
}

/** For a removal: the directory's account, or else whether the user is proved absent. */
export async function directoryUser(
  name: string,
  machine: MachineView,
): Promise<UserAccount | Finding> {
  try {
    return (await directoryAccounts('passwd', name, machine)).users[0] ?? COMPLIANT;
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return doubtfulFinding(error.message);
  }
}

/** Drift of an account that the local tools cannot change. */
export function directoryFinding(differences: Finding['differences']): Finding {
  return manualFinding(
    differences,
    'it comes from a source in /etc/nsswitch.conf other than the local files; change it there',
  );
}
