import { RE2JS } from 're2js';
import { PATTERN_TOKENS } from './grep-syntax';
import { logMatcher } from './log-matcher';

interface LogFilter {
  readonly source: string;
  readonly pattern: string;
  readonly exclude: readonly string[];
  readonly ignore_case: boolean;
}

export interface DeadPattern {
  readonly key: 'pattern' | 'exclude';
  /** The cause and its fix. */
  readonly message: string;
  /** No other alternative of the pattern can raise the alert either. */
  readonly isTotal: boolean;
}

/** An instruction of the automaton that RE2 compiles. */
interface Instruction {
  readonly op: number;
  readonly out: number;
  readonly arg: number;
  readonly runes: ArrayLike<number>;
}

const OP = { alternative: 1, alternativeMatch: 2, assertion: 4, fail: 5, match: 6, rune: 8 };
/** The flags of `^` and `\A`, and of `$` and `\z`. */
const [BEGINS, ENDS] = [1 | 4, 2 | 8];
/** Patterns that can match, but almost certainly not what was meant. */
const MISTAKES: readonly (readonly [RegExp, string])[] = [
  [
    /^\/.+\/(?:i|gi|ig)$/,
    'searches for its slashes and flags. Remove them and start with (?i), or write [/] for a slash',
  ],
  [
    /(?<![A-Za-z])[A-Z]:\\[a-z]{3}/,
    'reads the backslashes of its path as escapes. Double them, or write [:] if it is no path',
  ],
];

const CHARACTERS = Array.from({ length: 224 }, (_, at) => String.fromCharCode(32 + at));
/** An exclusion that matches all of these is taken to match every line. */
const SAMPLE_LINES = ['', ...CHARACTERS, CHARACTERS.join('').repeat(5)];

/** Finds why a valid pattern, or one of its alternatives, can never raise its alert. */
export function deadPattern(filter: LogFilter): DeadPattern | undefined {
  const alternatives = alternativesOf(filter.pattern);
  const causes = alternatives.map((each) => causeOf(each, filter));
  const cause =
    causes.find((each) => each?.key === 'pattern') ?? causes.find((each) => each !== undefined);
  if (cause !== undefined) return { ...cause, isTotal: !causes.includes(undefined) };
  const [, advice] =
    MISTAKES.find(([form]) => [filter.pattern, ...alternatives].some((each) => form.test(each))) ??
    [];
  if (advice === undefined) return undefined;
  return { key: 'pattern', message: `"${filter.pattern}" ${advice}`, isTotal: false };
}

function causeOf(pattern: string, filter: LogFilter): Omit<DeadPattern, 'isTotal'> | undefined {
  const never = `"${pattern.replace(/\p{Cc}/gu, (each) => JSON.stringify(each).slice(1, -1))}" can never match`;
  const key = 'pattern';
  if (pattern.includes('\b'))
    return {
      key,
      message: `${never}: YAML reads \\b in double quotes as a backspace. Use single quotes`,
    };
  // A journal message can have several lines.
  if (!canMatch(pattern, !filter.source.startsWith('/'))) {
    const message = canMatch(pattern, true)
      ? `${never}: lines are searched one at a time, without their line break`
      : `${never}: ^ and $ mean the start and end of a line. For the characters, write \\^ and \\$`;
    return { key, message };
  }
  const exclusion = filter.exclude.find((each) => excludesAll(each, pattern, filter.ignore_case));
  if (exclusion === undefined) return undefined;
  const message = `the exclusion ${JSON.stringify(exclusion)} applies to every line that ${JSON.stringify(pattern)} matches. Narrow it`;
  return { key: 'exclude', message };
}

function excludesAll(exclusion: string, pattern: string, ignoreCase: boolean): boolean {
  const matcher = logMatcher(exclusion, ignoreCase);
  if ([...SAMPLE_LINES, pattern].every((line) => matcher.test(line))) return true;
  const isLiteral = /^[\w :=-]+$/.test(pattern);
  return isLiteral && !/[$^]|\\[bBAz<>]|\(\?\w*-/.test(exclusion) && matcher.test(pattern);
}

/** Splits `a|b` and `(a|b)`, but not `(a|b)c`. */
function alternativesOf(pattern: string): string[] {
  const parts = [''];
  let depth = 0;
  let groups = 0;
  const [flags = ''] = /^\(\?[a-z]+\)/.exec(pattern) ?? [];
  const body = pattern.slice(flags.length);
  for (const [token] of body.matchAll(PATTERN_TOKENS)) {
    groups += Number(depth === 0);
    depth += Number(token === '(') - Number(token === ')');
    if (token === '|' && depth === 0) parts.push('');
    else parts[parts.length - 1] += token;
  }
  const inner = groups === 1 ? /^\((?:\?:)?(?!\?)(.*)\)$/s.exec(body)?.[1] : undefined;
  if (inner !== undefined) return alternativesOf(flags + inner);
  return parts.length === 1 ? [pattern] : parts.map((part) => flags + part);
}

/** Searches the automaton for a path to its final state. */
function canMatch(pattern: string, hasLineBreaks: boolean): boolean {
  const { start, inst } = RE2JS.compile(pattern).re2().prog as {
    start: number;
    inst: Instruction[];
  };
  // A path records whether it has passed a character (1) and the end of the line (2).
  const states = new Set([4 * start]);
  for (const state of states) {
    const instruction = inst[state >> 2];
    if (instruction?.op === OP.match) return true;
    for (const next of instruction ? successors(instruction, state & 3, hasLineBreaks) : [])
      states.add(next);
  }
  return false;
}

function successors(
  { op, out, arg, runes }: Instruction,
  path: number,
  hasLineBreaks: boolean,
): number[] {
  if (op === OP.fail) return [];
  if (op === OP.alternative || op === OP.alternativeMatch) return [4 * out + path, 4 * arg + path];
  if (op === OP.assertion) {
    if (arg & BEGINS && path & 1) return [];
    return [4 * out + (arg & ENDS ? path | 2 : path)];
  }
  if (op < OP.rune) return [4 * out + path];
  return afterCharacter(Array.from(runes), path, hasLineBreaks).map((next) => 4 * out + next);
}

/** @param runes one character, or the bounds of ranges */
function afterCharacter(runes: readonly number[], path: number, hasLineBreaks: boolean): number[] {
  // After a line break, ^ can match again.
  if (hasLineBreaks && runes.includes(10)) return [0];
  const isLineBreak = runes.length > 0 && runes.every((rune) => rune === 10);
  return path & 2 || isLineBreak ? [] : [1];
}
