import { findAll } from '@/common/base/fuzzy';
import type { FunctionDoc } from '@/common/expression/function-table';

/** The completion context at the caret. */
export interface CompletionContext {
  /** `path` inside of `{{…}}`, `name` outside of it and outside of quotes. */
  readonly is: 'path' | 'name';
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** @returns undefined where nothing can be completed: in quotes, or between two words */
export function completionAt(expression: string, caret: number): CompletionContext | undefined {
  const before = expression.slice(0, caret);
  const open = before.lastIndexOf('{{');
  if (open > before.lastIndexOf('}}')) {
    const start = open + 2;
    return { is: 'path', text: before.slice(start).trimStart(), start, end: caret };
  }
  if (isQuoted(before)) return undefined;
  const [name = ''] = /[A-Za-z_][A-Za-z0-9_]*$/.exec(before) ?? [];
  if (name === '') return undefined;
  return { is: 'name', text: name, start: caret - name.length, end: caret };
}

/** A key that precedes an expression: `critical_if: "` or `- if: `. */
const BEFORE_EXPRESSION = /^\s*(?:-\s+)?(?:if|\w+_if):\s*(["']?)/;

/**
 * Completion in a pack file: references anywhere, functions only in expressions.
 * @returns undefined where nothing can be completed
 */
export function completionInFile(text: string, caret: number): CompletionContext | undefined {
  const start = caret === 0 ? 0 : text.lastIndexOf('\n', caret - 1) + 1;
  const line = text.slice(start, caret);
  const open = line.lastIndexOf('{{');
  const [key, quote = ''] = BEFORE_EXPRESSION.exec(line) ?? [];
  const isPath = open > line.lastIndexOf('}}');
  if (!isPath && key === undefined) return undefined;
  const from = isPath ? open : (key?.length ?? 0);
  // YAML quotes are not part of the expression.
  if (!isPath && quote !== '' && line.includes(quote, from)) return undefined;
  const writing = completionAt(line.slice(from), line.length - from);
  const by = start + from;
  return writing && { ...writing, start: writing.start + by, end: writing.end + by };
}

/** Whether the caret is inside an unclosed string. */
function isQuoted(before: string): boolean {
  let quote = '';
  for (let at = 0; at < before.length; at++) {
    const sign = before.charAt(at);
    if (quote !== '' && sign === '\\') at += 1;
    else if (sign === quote) quote = '';
    else if (quote === '' && (sign === '"' || sign === "'")) quote = sign;
  }
  return quote !== '';
}

export interface Suggestion {
  readonly label: string;
  /** A function's summary or a path's help text; empty if unknown. */
  readonly note: string;
}

const OFFERED_MAX = 10;

export function functionSuggestions(
  functions: readonly FunctionDoc[],
  name: string,
): readonly Suggestion[] {
  const found = findAll(
    functions.map(({ name: label, summary }) => ({ label, note: summary })),
    name,
  );
  return found.slice(0, OFFERED_MAX);
}

/** @param notes help text by path */
export function pathSuggestions(
  keys: readonly string[],
  text: string,
  notes: ReadonlyMap<string, string> = new Map(),
): readonly Suggestion[] {
  const found = findAll(
    keys.map((label) => ({ label, note: notes.get(label) ?? '' })),
    text,
  );
  return found.filter(({ label }) => label !== text).slice(0, OFFERED_MAX);
}

/** Applies a suggestion and returns the new expression and caret position. */
export function accepted(
  expression: string,
  { is, start, end }: CompletionContext,
  label: string,
): { readonly text: string; readonly caret: number } {
  const rest = expression.slice(end);
  const close = is === 'path' ? (rest.trimStart().startsWith('}}') ? '' : '}}') : '(';
  const text = `${expression.slice(0, start)}${label}${close}${rest}`;
  const past = is === 'path' && close === '' ? rest.indexOf('}}') + 2 : close.length;
  return { text, caret: start + label.length + past };
}

/** The function whose name or arguments contain the caret. */
export function functionAt(
  functions: readonly FunctionDoc[],
  expression: string,
  caret: number,
): FunctionDoc | undefined {
  const named = [...expression.matchAll(/[A-Za-z_][A-Za-z0-9_]*/g)]
    .filter((match) => match.index <= caret)
    .reverse();
  for (const [name] of named) {
    const found = functions.find((one) => one.name === name);
    if (found !== undefined) return found;
  }
  return undefined;
}
