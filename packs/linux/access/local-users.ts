import { DAY_MS } from '@/common/base/duration';
import type { HostAccount } from '@/common/fleet/host-account';
import type { TrackedFiles } from '../privileges/tracked-files';

export interface LocalUser
  extends Pick<HostAccount, 'name' | 'uid' | 'shell' | 'groups' | 'password' | 'isExpired'> {
  readonly home: string;
  /** Its password starts with `!`. Without PAM, sshd then denies keys as well. */
  readonly isMarkedLocked: boolean;
}

/** The users of passwd(5), with their groups and password status. No hash leaves this function. */
export function localUsers(files: TrackedFiles, wallMs: number): LocalUser[] {
  const groups = rowsOf(files.text('/etc/group')).map(([name = '', , gid, members = '']) => {
    return { name, gid, members: new Set(members.split(',').map((each) => each.trim())) };
  });
  // The first line of a name applies.
  const shadow = new Map(
    rowsOf(files.text('/etc/shadow'))
      .toReversed()
      .map((row) => [row[0], row]),
  );
  return rowsOf(files.text('/etc/passwd'))
    .filter(
      ([name, , uid = ''], at, all) =>
        /^\d{1,10}$/.test(uid) && all.findIndex(([other]) => other === name) === at,
    )
    .map(([name = '', written = '', uid, gid, , home = '', shell = '']) => {
      const { 1: shadowed, 7: expiry = '' } = shadow.get(name) ?? [];
      const hash = written === 'x' ? shadowed : written;
      return {
        ...{ name, uid: Number(uid), home, shell: shell || '/bin/sh' },
        groups: groups
          .filter((group) => group.name !== '' && (group.gid === gid || group.members.has(name)))
          .map((group) => group.name),
        password: passwordStatus(hash),
        isMarkedLocked: hash?.startsWith('!') === true,
        // Some programs read an expiry date of 0 as "never".
        isExpired: Number(expiry) > 0 && Number(expiry) * DAY_MS <= wallMs,
      };
    });
}

export function hasLoginShell({ shell }: Pick<LocalUser, 'shell'>): boolean {
  return !/\/(?:nologin|false|true|sync|shutdown|halt|null)$/.test(shell);
}

/** As `passwd -S` reports it. */
function passwordStatus(hash: string | undefined): LocalUser['password'] {
  if (hash === undefined) return 'unknown';
  if (hash === '') return 'empty';
  return /^[!*]/.test(hash) ? 'locked' : 'set';
}

function rowsOf(text: string): string[][] {
  return text
    .split('\n')
    .filter((line) => /^\s*[^\s#+:-]/.test(line))
    .map((line) => line.trim().split(':'));
}
