import type { FunctionDoc } from '@/common/expression/function-table';

/** The completion context at the caret. */
export interface CaretContext {
  /** `path` inside of `{{…}}`, `name` outside of it and outside of quotes. */
  readonly is: 'path' | 'name';
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** @returns undefined where nothing can be completed: in quotes, or between two words */
export function completionAt(expression: string, caret: number): CaretContext | undefined {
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
const BEFORE_EXPRESSION = /^\s*(?:-\s+)?(?:if|\w+_if|for_each):\s*(["']?)/;

/**
 * Completion in a pack file: references anywhere, functions only in expressions.
 * @returns undefined where nothing can be completed
 */
export function completionInFile(text: string, caret: number): CaretContext | undefined {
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
