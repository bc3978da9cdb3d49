import type { LocalUser } from './local-users';

export interface AccountCriteria {
  /** The `User` and `Group` criteria, with names in lower case. */
  readonly lists: readonly { readonly name: string; readonly patterns: readonly string[] }[];
  /** Whether there are others, such as `Address`. */
  readonly needsConnection: boolean;
}

/** One pattern with `*` and `?`. As in AllowUsers, commas and `!` are ordinary characters. */
export function matchesPattern(name: string, pattern: string): boolean {
  if (!/[*?]/.test(pattern)) return name === pattern;
  const source = pattern.replace(/\*+|\W/g, (part) => {
    if (part.startsWith('*')) return '.*';
    return part === '?' ? '.' : `\\${part}`;
  });
  return new RegExp(`^${source}$`).test(name);
}

/** @param words those of the enclosing Match lines */
export function accountCriteria(words: readonly string[]): AccountCriteria {
  const all = [...words.join('\n').matchAll(/invalid-user|([^\n=]+)[\n=]+(.+)/gi)].map(
    ([, name = '', list = '']) => ({ name: name.toLowerCase(), patterns: list.split(',') }),
  );
  const lists = all.filter(({ name }) => name === 'user' || name === 'group');
  return { lists, needsConnection: lists.length < all.length };
}

/** False if a block certainly does not apply to the account. */
export function mayMatch({ lists }: AccountCriteria, { name, groups }: LocalUser): boolean {
  return lists.every((list) =>
    list.patterns.some((pattern) =>
      (list.name === 'user' ? [name] : groups).some((each) => matchesPattern(each, pattern)),
    ),
  );
}
