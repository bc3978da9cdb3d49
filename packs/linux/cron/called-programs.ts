import { posix } from 'node:path';

/** A program that a cron job calls, with the paths at which the shell looks for it. */
export interface CalledProgram {
  readonly program: string;
  readonly line: number;
  readonly paths: readonly string[];
}

/** The default differs among cron daemons, and PAM can change it. This includes the usual ones. */
const WIDEST_PATH =
  '/usr/bin:/bin:/usr/local/bin:/usr/local/sbin:/usr/sbin:/sbin:/snap/bin:/usr/games';
const SETTING = /^\s*(\w+)\s*=\s*(["']?)(.*?)\2\s*$/;
const JOB = /^\s*-?(?:@\w+|[\d*~]\S*(?:\s+\S+){4})\s+(.*)/;
const LITERAL = /^[\w/.+@,][\w/.+@,-]*$/;
/** Keywords and built-in commands of sh and bash. */
const SHELL_WORDS =
  /^(?:\.|alias|builtin|case|cd|command|declare|eval|exec|exit|export|for|function|hash|if|jobs|kill|let|pushd|read|readonly|set|shopt|source|time|trap|type|typeset|ulimit|umask|unset|until|wait|while)$/;
/** These run the rest of the command unconditionally. */
const WRAPPER =
  /^(?:(?:\/usr)?\/bin\/)?(?:exec|nohup|chronic|nice(?:\s+-n\s*-?\d+)?|ionice(?:\s+-[cn]\s*\d)*|timeout\s+\d+[smhd]?|flock(?:\s+-[nxs]+|\s+-w\s*\d+)*\s+\/[\w/.-]+|sleep\s+\d+\s*(?:;|&&))\s+|^(?!PATH=)\w+=[\w/.:-]*\s+/;
const INTERPRETER = /^(?:(?:ba|da)?sh|(?:python|php|perl|ruby|node)[\d.]*)$/;

/**
 * The first program of each job, and the script that it interprets; see crontab(5). Commands that
 * depend on a condition, a variable or a fallback are omitted.
 * @param hasUser whether a user name precedes the command, as in /etc/crontab
 * @param extraPath the PATH of /etc/environment
 */
export function calledPrograms(text: string, hasUser: boolean, extraPath: string): CalledProgram[] {
  const settings: Record<string, string> = {
    PATH: `${WIDEST_PATH}:${extraPath}`,
    SHELL: '/bin/sh',
  };
  return text.split('\n').flatMap((row, at) => {
    const [, name, , value = ''] = SETTING.exec(row) ?? [];
    if (name !== undefined) settings[name] = value;
    const command = JOB.exec(row)?.[1]?.replace(hasUser ? /^\S+\s*/ : '', '') ?? '';
    // Other shells, and BASH_ENV, can define commands and change the path.
    const isPlain = /\/(?:ba|da)?sh$/.test(settings.SHELL ?? '') && !settings.BASH_ENV;
    const folders = isPlain ? (settings.PATH ?? '').split(':').filter(Boolean) : [];
    return programsOf(command, folders).map((one) => ({ ...one, line: at + 1 }));
  });
}

function programsOf(command: string, folders: readonly string[]): Omit<CalledProgram, 'line'>[] {
  const [change = '', directory = ''] = /^cd\s+(\/[\w/.-]*)\s*(?:&&|;)\s*/.exec(command) ?? [];
  let rest = command.slice(change.length);
  while (WRAPPER.test(rest)) rest = rest.replace(WRAPPER, '');
  const words = (rest.split(/\s\d*[<>]|[;&|<>%]/, 1)[0] ?? '').split(/\s+/, 2);
  const [first = '', second = ''] = words.map((word) => word.replace(/^(["'])(.*)\1$/, '$2'));
  if (!LITERAL.test(first) || SHELL_WORDS.test(first) || rest.includes('||')) return [];
  const within = (parents: readonly string[], program: string) => ({
    program,
    paths: program.startsWith('/')
      ? [program]
      : parents.map((parent) => posix.join(parent, program)),
  });
  const found = [within(first.includes('/') ? [directory] : folders, first)];
  if (INTERPRETER.test(posix.basename(first)) && LITERAL.test(second) && second.includes('/'))
    found.push(within([directory], second));
  return found.filter(({ paths }) => paths.length > 0 && paths.every(posix.isAbsolute));
}
