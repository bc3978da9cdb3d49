import { grouped } from '@/common/base/grouped';
import type { TrackedFiles } from './tracked-files';

/** An account that a rule applies to. */
export interface Grantee {
  readonly name: string;
  /** The local group through which it applies. */
  readonly group?: string | undefined;
}

/** The local users and groups; see passwd(5) and group(5). */
export class Accounts {
  readonly rootHome: string;
  /** The groups that `resolve` was asked for. */
  readonly resolvedGroups = new Set<string>();
  readonly #users: readonly string[][];
  readonly #usersByGid: ReadonlyMap<string | undefined, readonly string[][]>;
  readonly #groups: readonly string[][];
  readonly #roots: ReadonlySet<string | undefined>;

  constructor(files: TrackedFiles) {
    const rowsOf = (path: string): string[][] =>
      files
        .text(path)
        .split('\n')
        .filter((line) => /^\s*[^\s#+-]/.test(line))
        .map((line) => line.trim().split(':'));
    this.#users = rowsOf('/etc/passwd');
    this.#groups = rowsOf('/etc/group');
    this.#usersByGid = grouped(this.#users, ([, , , gid]) => gid);
    this.#roots = new Set(this.#users.filter(([, , uid]) => uid === '0').map(([name]) => name));
    this.rootHome = this.#users.find(([name]) => name === 'root')?.[5] || '/root';
  }

  /** The members of a group, including those whose primary group it is. */
  members(group: string): Grantee[] {
    const names = this.#groups
      .filter(([name]) => name === group)
      .flatMap(([, , gid, listed = '']) => [
        ...listed.split(',').map((name) => name.trim()),
        ...(this.#usersByGid.get(gid) ?? []).map(([name = '']) => name),
      ]);
    return [...new Set(names)]
      .filter((name) => name !== '' && !this.#roots.has(name))
      .map((name) => ({ name, group }));
  }

  /**
   * Accounts with UID 0 are left out, because they gain nothing.
   * @param subject `name`, `#uid`, `%group` or `%#gid`. What is not local stays as written.
   */
  resolve(subject: string): Grantee[] {
    const isGroup = subject.startsWith('%');
    const written = isGroup ? subject.slice(1) : subject;
    const [name] =
      (isGroup ? this.#groups : this.#users).find(
        ([each, , id]) => each === written || `#${id}` === written,
      ) ?? [];
    if (name === undefined) return subject === 'root' ? [] : [{ name: subject }];
    if (!isGroup) return this.#roots.has(name) ? [] : [{ name }];
    this.resolvedGroups.add(name);
    return this.members(name);
  }
}

/** `ada`, `ada (group sudo)` or `every user`. */
export function granteeText({ name, group }: Grantee): string {
  if (name === 'ALL') return 'every user';
  return group === undefined ? name : `${name} (group ${group})`;
}
