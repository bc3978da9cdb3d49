import type { SudoersLine } from './sudoers-lines';

/** The commands that one line allows its users on some hosts. Negated entries start with `!`. */
export interface SudoRule {
  readonly path: string;
  readonly line: number;
  readonly users: readonly string[];
  readonly hosts: readonly string[];
  readonly commands: readonly SudoCommand[];
}

export interface SudoCommand {
  readonly command: string;
  /** Users, and groups after a colon. */
  readonly runAs: readonly string[];
  readonly needsPassword: boolean;
}

type Aliases = ReadonlyMap<string, readonly string[]>;

const ALIAS = /^(User|Runas|Host|Cmnd|Cmd)_Alias\s+(.*)$/s;
const ESCAPED = String.raw`\\.`;
/** Names can be quoted, but in a command a quote is an ordinary character. */
const QUOTED = String.raw`"(?:\\.|[^"\\])*"`;
const TAG = String.raw`(?:NO)?(?:PASSWD|EXEC|FOLLOW|LOG_INPUT|LOG_OUTPUT|MAIL|INTERCEPT|SETENV)\s*:`;
const OPTION = String.raw`(?:ROLE|TYPE|APPARMOR_PROFILE|(?:LIMIT)?PRIVS|NOT(?:BEFORE|AFTER)|TIMEOUT|CWD|CHROOT)\s*=\s*(?:"[^"]*"|\S+)`;
const DIGEST = String.raw`sha\d+:\s*[\w+/=]+\s*,?`;
const USER = String.raw`[!\s]*(?:${ESCAPED}|${QUOTED}|[^\s,!\\"])+`;
const RULE = new RegExp(String.raw`^(${USER}(?:\s*,${USER})*)\s+([^=]+=.*)$`, 's');
/** `hosts = commands`, up to the colon that starts the next. */
const PRIVILEGE = new RegExp(
  String.raw`([^=]+)=((?:${ESCAPED}|(?<=[=,]\s*)\([^)]*\)|\b${TAG}|${DIGEST}|[^:])*):?`,
  'gs',
);
const LIST_ENTRY = new RegExp(
  String.raw`(?:${ESCAPED}|(?<=(?:^|,)[!\s]*)(?:\([^)]*\)|${QUOTED})|${DIGEST}|[^,])+`,
  'gs',
);
const COMMAND = new RegExp(
  String.raw`^(?:\(([^)]*)\))?((?:\s*(?:${TAG}|${OPTION}))*)\s*(.*)$`,
  's',
);

/** The user specifications of sudoers(5), with their aliases expanded. */
export function sudoRules(lines: readonly SudoersLine[]): SudoRule[] {
  const aliases = aliasesOf(lines);
  return lines.flatMap(({ path, line, text }) => {
    const [, users, privileges = ''] = RULE.exec(text) ?? [];
    if (users === undefined || ALIAS.test(text) || /^Defaults(?:[\s:@!>]|$)/.test(text)) return [];
    return [...privileges.matchAll(PRIVILEGE)].map(([, hosts = '', commands = '']) => ({
      path,
      line,
      users: expanded(aliases, 'User', entriesOf(users)),
      hosts: expanded(aliases, 'Host', entriesOf(hosts)),
      commands: commandsOf(aliases, commands),
    }));
  });
}

/** A run-as list and a tag also apply to the commands that follow. */
function commandsOf(aliases: Aliases, list: string): SudoCommand[] {
  let runAs: readonly string[] = ['root'];
  let needsPassword = true;
  return entriesOf(list).flatMap((entry) => {
    const [, targets, tags = '', written = ''] = COMMAND.exec(entry) ?? [];
    if (targets !== undefined) {
      const [users = [], groups = []] = targets
        .split(':')
        .map((part) => expanded(aliases, 'Runas', entriesOf(part)));
      runAs = [...users, ...groups.map((group) => `:${group}`)];
    }
    const tag = tags.match(/\b(?:NO)?PASSWD\b/g)?.at(-1);
    if (tag !== undefined) needsPassword = tag === 'PASSWD';
    return expanded(aliases, 'Cmnd', [written]).map((command) => ({
      command,
      runAs,
      needsPassword,
    }));
  });
}

/** By kind and name, such as `User ADMINS`. An alias may be used before its definition. */
function aliasesOf(lines: readonly SudoersLine[]): Aliases {
  return new Map(
    lines.flatMap(({ text }) => {
      const [, kind = '', definitions] = ALIAS.exec(text) ?? [];
      return (definitions?.split(/(?<!\\):\s*(?=[A-Z][A-Z\d_]*\s*=)/) ?? []).map((definition) => {
        const at = definition.indexOf('=');
        const name = `${kind.replace('Cmd', 'Cmnd')} ${definition.slice(0, at).trim()}`;
        return [name, entriesOf(definition.slice(at + 1))] as const;
      });
    }),
  );
}

function entriesOf(list: string): string[] {
  return (list.match(LIST_ENTRY) ?? [])
    .map((entry) => entry.trim().replace(/\s+/g, ' '))
    .filter((entry) => entry !== '');
}

/** @param open the aliases being expanded, which would form a cycle */
function expanded(
  aliases: Aliases,
  kind: string,
  entries: readonly string[],
  open: readonly string[] = [],
): string[] {
  return entries.flatMap((entry) => {
    const [, marks = '', name = ''] = /^([!\s]*)(.*)$/s.exec(entry) ?? [];
    const alias = aliases.get(`${kind} ${name}`);
    if (open.includes(name)) return [];
    const values = alias
      ? expanded(aliases, kind, alias, [...open, name])
      : [kind === 'Cmnd' ? name : name.replace(/\\(.)|"/g, '$1')];
    const isNegated = marks.split('!').length % 2 === 0;
    return isNegated ? values.map((value) => `!${value}`.replace(/^!!/, '')) : values;
  });
}
