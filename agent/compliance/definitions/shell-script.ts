import { posix } from 'node:path';
import { AppError } from '@/common/base/errors';

/** A piece of an argument: literal text, or the value of a reference. */
export interface FilledPart {
  readonly text: string;
  readonly reference?: string | undefined;
}

const SHELLS = /^(?:a|ba|da|k|z)?sh$/;
const SCRIPT_OPTION = /^-[a-z]*c[a-z]*$/;
/** Programs that give an argument to a shell, and no further arguments to that script. */
const SHELL_CALLERS = /^(?:su|runuser|sg|flock|script|cmd|powershell|pwsh)(?:\.exe)?$/i;
const CALLER_OPTION = /^(?:-[a-z]*c|--?(?:session-)?command(?:=.*)?|\/c)$/is;
/** No shell gives these characters a meaning. */
const INERT = /^[\w@+=:,./-]+$/;

/**
 * Joins a command's arguments. A value that a shell would interpret leaves the script of `sh -c`,
 * which then reads it from a further argument.
 * @throws {AppError} INVALID if it would reach a shell through another program
 */
export function joinArguments(all: readonly (readonly FilledPart[])[]): string[] {
  const words = all.map((parts) => parts.map(({ text }) => text).join(''));
  const scriptAt = scriptPosition(words);
  requireNoShell(
    all.map((parts, at) => (at === scriptAt ? [] : parts)),
    words,
  );
  const script = all[scriptAt] ?? [];
  if (!script.some(isActive)) return words;
  // The first argument after the script is its name, $0.
  if (words.length === scriptAt + 1) words.push('sh');
  words[scriptAt] = script.reduce((text, part) => {
    if (!isActive(part)) return text + part.text;
    const position = words.push(part.text) - scriptAt - 2;
    return text + positional(position, openQuote(text));
  }, '');
  return words;
}

function isActive({ text, reference }: FilledPart): boolean {
  return reference !== undefined && !INERT.test(text);
}

/** @returns -1 if no shell is given a script */
function scriptPosition(words: readonly string[]): number {
  const shell = words.findIndex((word) => SHELLS.test(posix.basename(word)));
  const option = words.findIndex((word, at) => at > shell && SCRIPT_OPTION.test(word));
  if (shell === -1 || option === -1 || callerPosition(words.slice(0, shell)) !== -1) return -1;
  return words.findIndex((word, at) => at > option && !/^-[-\w]*$/.test(word));
}

function callerPosition(words: readonly string[]): number {
  const names = words.map((word) => word.split(/[\\/]/).at(-1) ?? '');
  const ssh = names.indexOf('ssh');
  if (ssh !== -1) return ssh;
  const caller = names.findIndex((name) => SHELL_CALLERS.test(name));
  return caller === -1
    ? -1
    : words.findIndex((word, at) => at > caller && CALLER_OPTION.test(word));
}

function requireNoShell(all: readonly (readonly FilledPart[])[], words: readonly string[]): void {
  const from = callerPosition(words);
  const active = from === -1 ? undefined : all.slice(from).flat().find(isActive);
  if (active === undefined) return;
  const message = `the value of ${active.reference} has spaces or special characters, and this command would give it to a shell; pass it as an argument to a script instead`;
  throw new AppError('INVALID', message);
}

/** The quote that is open at the end of a script. A command substitution starts unquoted. */
function openQuote(script: string): string {
  const open = [''];
  for (const [token] of script.matchAll(/\\[^']|\$\(|['")]/g)) {
    const quote = open.at(-1);
    if (token === quote || (token === ')' && quote === '' && open.length > 1)) open.pop();
    else if (token === '$(' && quote !== "'") open.push('');
    else if (/^['"]$/.test(token) && quote === '') open.push(token);
  }
  return open.at(-1) ?? '';
}

function positional(position: number, quote: string): string {
  const name = `\${${position}}`;
  return quote === '"' ? name : `${quote}"${name}"${quote}`;
}
