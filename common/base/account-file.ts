export interface AccountEntry {
  readonly name: string;
  /** UID or GID. */
  readonly id: number;
  /** The fields after the ID. */
  readonly rest: readonly string[];
}

const ID = /^\s*\+?\d+$/;

/** Parses passwd(5) or group(5) like glibc, which skips comments, NIS entries and invalid IDs. */
export function parseAccountFile(text: string, kind: 'user' | 'group'): AccountEntry[] {
  return text.split('\n').flatMap((line) => {
    const [name = '', , id = '', ...rest] = line.trimStart().split(':');
    const isValid =
      /^[^#+-]/.test(name) && ID.test(id) && (kind === 'group' || ID.test(rest[0] ?? ''));
    return isValid ? [{ name, id: Number(id), rest }] : [];
  });
}
