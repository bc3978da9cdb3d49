/** An entry with its continuation lines. A comment cannot be continued. */
const ENTRY = /[ \t]*#(?!\d)[^\n]*\n?|(?:\\[ \t]*\n|[^\n])+\n?/g;
const MEMBER = String.raw`(?:![ \t]*)*(?:"[^"]*"|(?:%:)?(?:\\.|[^\s,:=\\!"])+)`;
const LIST = String.raw`${MEMBER}(?:[ \t]*,[ \t]*${MEMBER})*`;
const GRANT_USERS = new RegExp(String.raw`^([ \t]*)(${LIST})`);
const ALIAS_USERS = new RegExp(String.raw`(=[ \t]*)(${LIST})`, 'g');
const NO_GRANT = /^\s*(?:#(?!\d)|@include|Defaults\b|(?:Host|Runas|Cmnd|Cmd)_Alias\b)/;

/**
 * Removes a user from the grants and aliases of sudoers(5) text.
 * @param names the user's name, and `#UID`
 * @returns `isInAlias` if the user remains as an alias's only member, since none may be empty
 */
export function withoutSudoUser(
  text: string,
  names: readonly string[],
): { readonly text: string; readonly isInAlias: boolean } {
  let isInAlias = false;
  const edited = text.replace(ENTRY, (entry) => {
    if (NO_GRANT.test(entry)) return entry;
    const line = entry.replace(/\\[ \t]*\n/g, ' ');
    const isAlias = /^\s*User_Alias\s/.test(line);
    let isOnlyMember = false;
    const rest = line.replace(
      isAlias ? ALIAS_USERS : GRANT_USERS,
      (all, head: string, list: string) => {
        const members: string[] = list.match(new RegExp(MEMBER, 'g')) ?? [];
        const others = members.filter((member) => !names.includes(member.replaceAll('"', '')));
        isOnlyMember ||= others.length === 0;
        return [0, members.length].includes(others.length) ? all : head + others.join(', ');
      },
    );
    if (isOnlyMember && !isAlias) return '';
    isInAlias ||= isOnlyMember;
    return rest === line ? entry : rest;
  });
  return { text: edited, isInAlias };
}

/** The spellings of a user's name in a policy. sudo ignores case, unless the word is an alias. */
export function caseVariants(name: string, policy: string): string[] {
  if (/^[ \t]*Defaults\b.*![ \t]*case_insensitive_user/m.test(policy)) return [];
  const definitions =
    policy
      .replace(/\\[ \t]*\n/g, ' ')
      .match(/^[ \t]*User_Alias\b.*/gm)
      ?.join() ?? '';
  const aliases = new Set(definitions.match(/\w+(?=[ \t]*=)/g));
  return [...new Set(policy.match(/[\w.@$-]+/g))].filter(
    (word) => word.toLowerCase() === name.toLowerCase() && word !== 'ALL' && !aliases.has(word),
  );
}
