import { AppError } from '@/common/base/errors';

/** A source range. `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** An operation on unsuitable values. The evaluator adds the position. */
export class OperationError extends Error {}

/** An expression error whose message marks the position with a caret. */
export class ExpressionError extends AppError {
  /** The one-line message without the excerpt. */
  readonly sentence: string;
  readonly span: Span;

  constructor(text: string, span: Span, problem: string, options?: ErrorOptions) {
    const sentence = `${placeOf(text, span.start)}: ${problem}`;
    super('INVALID', `${sentence}\n${excerpt(text, span)}`, options);
    this.sentence = sentence;
    this.span = span;
  }
}

/** `column 4`, or `line 2, column 4` for multi-line text. */
export function placeOf(text: string, at: number): string {
  const before = text.slice(0, at).split('\n');
  const column = (before.at(-1)?.length ?? 0) + 1;
  return before.length === 1 ? `column ${column}` : `line ${before.length}, column ${column}`;
}

const EXCERPT_LENGTH = 72;
const LEAD_LENGTH = 32;

/** The offending line, truncated to fit, with carets below. */
function excerpt(text: string, { start, end }: Span): string {
  const lineStart = text.lastIndexOf('\n', start - 1) + 1;
  const nextBreak = text.indexOf('\n', start);
  const lineEnd = nextBreak === -1 ? text.length : nextBreak;
  const isLong = lineEnd - lineStart > EXCERPT_LENGTH;
  const from = isLong ? Math.max(lineStart, start - LEAD_LENGTH) : lineStart;
  const to = Math.min(lineEnd, from + EXCERPT_LENGTH);
  const lead = from > lineStart ? '…' : '';
  const width = Math.max(1, Math.min(end, to) - start);
  const line = text.slice(from, to).replaceAll('\t', ' ');
  const indent = ' '.repeat(lead.length + start - from);
  return `  ${lead}${line}${to < lineEnd ? '…' : ''}\n  ${indent}${'^'.repeat(width)}`;
}

/** Thrown by a host query that cannot start, because earlier ones have timed out and still run. */
export class BlockedQueryError extends Error {}

/** Thrown by a host query for a file that must not be read. */
export class PrivateFileError extends Error {
  constructor(path: string, reason: string) {
    super(`Reading ${path} is not allowed, because ${reason}. Use another file.`);
    this.name = 'PrivateFileError';
  }
}
