import { type AccountEntry, parseAccountFile } from '@/common/base/account-file';
import type { FileReader } from '../files/file-reader';

/** A line of `/etc/passwd`, see passwd(5). */
export interface UserAccount {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly displayName: string;
  readonly home: string;
  readonly shell: string;
}

export interface GroupAccount {
  readonly name: string;
  readonly gid: number;
  /** Users for whom it is a supplementary group. */
  readonly members: readonly string[];
}

/** Local users and groups, excluding those of a directory service. */
export interface Accounts {
  readonly users: readonly UserAccount[];
  readonly groups: readonly GroupAccount[];
}

export async function readAccounts(files: FileReader): Promise<Accounts> {
  const [users = '', groups = ''] = await Promise.all([
    files.text('/etc/passwd'),
    files.text('/etc/group'),
  ]);
  return parseAccounts(users, groups);
}

export function parseAccounts(users: string, groups: string): Accounts {
  return {
    users: parseAccountFile(users, 'user').map(userOf),
    groups: parseAccountFile(groups, 'group').map(groupOf),
  };
}

function userOf({
  name,
  id,
  rest: [gid, gecos = '', home = '', ...shell],
}: AccountEntry): UserAccount {
  const [displayName = ''] = gecos.split(',');
  return { name, uid: id, gid: Number(gid), displayName, home, shell: shell.join(':') };
}

function groupOf({ name, id, rest: [members = ''] }: AccountEntry): GroupAccount {
  return { name, gid: id, members: members.match(/[^\s,]+/g) ?? [] };
}
