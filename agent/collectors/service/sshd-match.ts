import type { SshdSetting } from './sshd-config';

/** An account as sshd's `Match User` and `Match Group` see it. */
export interface SshLogin {
  readonly user: string;
  readonly groups: readonly string[];
}

/**
 * The values of a single-line option that the account's connections can get. There are several if a
 * Match block depends on the connection, such as on its address.
 * @param lines the option's lines, in file order
 */
export function valuesForLogin(
  lines: readonly SshdSetting[],
  login: SshLogin,
  defaultValues: readonly string[],
): (readonly string[])[] {
  const possible: (readonly string[])[] = [];
  for (const { scope, criteria, values } of lines) {
    if (scope === 'global') continue;
    const results = evaluate(criteria, login);
    if (results.includes(false)) continue;
    possible.push(values);
    if (!results.includes(undefined)) return possible;
  }
  return [...possible, lines.find(({ scope }) => scope === 'global')?.values ?? defaultValues];
}

/** The result of each criterion; `undefined` if it depends on the connection. */
function evaluate(
  criteria: readonly string[],
  { user, groups }: SshLogin,
): (boolean | undefined)[] {
  const found = criteria.join('\n').matchAll(/(invalid-user)|([^\n=]+)[\n=]+(.+)/gi);
  return [...found].map(([, invalidUser, name = '', patterns = '']) => {
    if (invalidUser !== undefined) return false;
    if (name.toLowerCase() === 'user') return matchesList([user], patterns);
    return name.toLowerCase() === 'group' ? matchesList(groups, patterns) : undefined;
  });
}

/** See PATTERNS in ssh_config(5): a negated match overrides all others. */
function matchesList(names: readonly string[], list: string): boolean {
  const matching = list
    .split(',')
    .filter((pattern) => matchesAny(names, pattern.replace(/^!/, '')));
  return matching.length > 0 && !matching.some((pattern) => pattern.startsWith('!'));
}

/** Tests names against one pattern with `*` and `?`. */
export function matchesAny(names: readonly string[], pattern: string): boolean {
  const source = pattern.replace(/\*+|\W/g, (part) => {
    if (part.startsWith('*')) return '.*';
    return part === '?' ? '.' : `\\${part}`;
  });
  return names.some((name) => new RegExp(`^${source}$`).test(name));
}
