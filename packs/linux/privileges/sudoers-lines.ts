import { posix } from 'node:path';
import type { TrackedFiles } from './tracked-files';

/** A line of sudoers(5) without its comment and continuations. */
export interface SudoersLine {
  readonly path: string;
  /** The number of its first line. */
  readonly line: number;
  readonly text: string;
}

/** The second is that of sudo-rs, and the third the default of openSUSE. */
const MAIN_FILES = ['/etc/sudoers', '/etc/sudoers-rs', '/usr/etc/sudoers'];
const INCLUDE = /^[@#]include(dir)?[ \t]+(?:"((?:\\.|[^"\\])*)"|((?:\\.|\S)+))/;
/** `#1000` is an ID. A backslash does not continue a comment. */
const COMMENT_OR_KEPT = /^#include(?:dir)?[ \t]|"(?:\\.|[^"\\\n])*"|\\[ \t]*\n|\\.|#(?!-?\d).*/gm;
/** Marks a continuation until the lines are counted. */
const CONTINUED = '\0';

/** The lines of the main files and of everything that they include, in order. */
export function sudoersLines(files: TrackedFiles, hostname: string): SudoersLine[] {
  const seen = new Set<string>();
  const included = (path: string, [, isDirectory, quoted, bare]: RegExpExecArray): string[] => {
    const written = (quoted ?? bare ?? '').replace(/\\(.)/g, '$1');
    const target = posix.resolve(
      posix.dirname(path),
      written.replaceAll('%h', hostname.split('.', 1).join()),
    );
    if (isDirectory === undefined) return [target];
    return files.paths(target).filter((each) => !/\.|~$/.test(posix.basename(each)));
  };
  const read = (path: string): SudoersLine[] => {
    if (seen.has(path)) return [];
    seen.add(path);
    return logicalLines(files.text(path)).flatMap(({ line, text }) => {
      const include = INCLUDE.exec(text);
      return include === null ? { path, line, text } : included(path, include).flatMap(read);
    });
  };
  return MAIN_FILES.flatMap(read);
}

function logicalLines(text: string): Omit<SudoersLine, 'path'>[] {
  let next = 1;
  return text
    .replaceAll('\r\n', '\n')
    .replace(COMMENT_OR_KEPT, (part) => {
      if (part.endsWith('\n')) return CONTINUED;
      return /^#(?!include(?:dir)?[ \t]$)/.test(part) ? '' : part;
    })
    .split('\n')
    .map((joined) => {
      const [line, parts] = [next, joined.split(CONTINUED)];
      next += parts.length;
      return { line, text: parts.join(' ').trim() };
    })
    .filter((each) => each.text !== '');
}
