import type { FileReader } from './files/file-reader';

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
}

/** The users and groups that the machine has itself; those of a directory service are not seen. */
export interface Accounts {
  readonly users: readonly UserAccount[];
  readonly groups: readonly GroupAccount[];
}

export async function readAccounts(files: FileReader): Promise<Accounts> {
  const [users = '', groups = ''] = await Promise.all([
    files.text('/etc/passwd'),
    files.text('/etc/group'),
  ]);
  return { users: rowsOf(users, 7).map(userOf), groups: rowsOf(groups, 4).map(groupOf) };
}

/** @param columns lines with fewer are none */
function rowsOf(text: string, columns: number): string[][] {
  return text
    .split('\n')
    .map((line) => line.split(':'))
    .filter((cells) => cells.length >= columns);
}

function userOf([name = '', , uid, gid, about = '', home = '', shell = '']: string[]): UserAccount {
  const [displayName = ''] = about.split(',');
  return { name, uid: Number(uid), gid: Number(gid), displayName, home, shell };
}

function groupOf([name = '', , gid]: string[]): GroupAccount {
  return { name, gid: Number(gid) };
}
