import type { RE2JS } from 're2js';

type Match = ReturnType<RE2JS['matcher']>;

/** Expands `$1`, `${1}`, `$name` and `$$` as Go's regexp package does. Unknown groups are empty. */
export function expandGroups(template: string, match: Match): string {
  return template.replaceAll(/\$(?:\$|\{(\w+)\}|(\w+))/g, (_, braced, bare) => {
    const name: string | undefined = braced ?? bare;
    if (name === undefined) return '$';
    const index = /^\d+$/.test(name) ? Number(name) : match.pattern().namedGroups()[name];
    return typeof index === 'number' && index <= match.groupCount()
      ? (match.group(index) ?? '')
      : '';
  });
}
