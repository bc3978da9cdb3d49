import { ExpressionError, type Span } from '../errors';
import { markEnd } from '../reference-end';

/** A template segment: literal text or the content of braces. */
export type Piece =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'output' | 'tag'; readonly inner: Span };

/** A span in braces with its whitespace controls. */
interface Mark extends Span {
  readonly kind: 'output' | 'tag' | 'comment';
  readonly inner: Span;
  /** `-` strips all whitespace; `+` strips none. */
  readonly before: string;
  readonly behind: string;
}

const KINDS = { '{': 'output', '%': 'tag', '#': 'comment' } as const;
const RAW = /^\s*raw\s*$/;
const RAW_END = /\{%([-+]?)\s*endraw\s*([-+]?)%\}/g;

/**
 * Splits a template into segments. A line with only a tag or comment is removed; `{%-` and `-%}`
 * strip all adjacent whitespace.
 * @throws {ExpressionError} for an unclosed delimiter
 */
export function splitTemplate(source: string): Piece[] {
  const pieces: Piece[] = [];
  let at = 0;
  let previous: Mark | undefined;
  const addText = (end: number, next: Mark | undefined) => {
    const text = trimmed(source.slice(at, end), previous, next);
    if (text !== '') pieces.push({ kind: 'text', text });
  };
  for (let mark = nextMark(source, at); mark !== undefined; mark = nextMark(source, at)) {
    addText(mark.start, mark);
    at = mark.end;
    previous = mark;
    const isRaw = mark.kind === 'tag' && RAW.test(source.slice(mark.inner.start, mark.inner.end));
    if (isRaw) {
      const end = rawEnd(source, mark);
      addText(end.start, end);
      at = end.end;
      previous = end;
    } else if (mark.kind !== 'comment') pieces.push({ kind: mark.kind, inner: mark.inner });
  }
  addText(source.length, undefined);
  return pieces;
}

function nextMark(source: string, from: number): Mark | undefined {
  const start = /\{[{%#]/g;
  start.lastIndex = from;
  const found = start.exec(source);
  if (found === null) return undefined;
  const at = found.index;
  const kind = KINDS[source.charAt(at + 1) as keyof typeof KINDS];
  const end = endOf(source, at, kind);
  if (end === undefined) {
    const close = { output: '}}', tag: '%}', comment: '#}' }[kind];
    const problem = `this ${found[0]} is not closed; expected ${close} after it.`;
    throw new ExpressionError(source, { start: at, end: at + 2 }, problem);
  }
  const [before, behind] = [sign(source.charAt(at + 2)), sign(source.charAt(end - 3))];
  const inner = { start: at + 2 + before.length, end: end - 2 - behind.length };
  // `{{-}}` has one sign, not two.
  if (inner.end < inner.start)
    return {
      kind,
      start: at,
      end,
      inner: { start: inner.start, end: inner.start },
      before,
      behind: '',
    };
  return { kind, start: at, end, inner, before, behind };
}

function endOf(source: string, at: number, kind: Mark['kind']): number | undefined {
  if (kind !== 'comment') return markEnd(source, at, kind === 'output' ? '}}' : '%}');
  const close = source.indexOf('#}', at + 2);
  return close === -1 ? undefined : close + 2;
}

function sign(character: string): string {
  return character === '-' || character === '+' ? character : '';
}

function rawEnd(source: string, open: Mark): Mark {
  RAW_END.lastIndex = open.end;
  const found = RAW_END.exec(source);
  if (found === null) {
    throw new ExpressionError(source, open, 'this raw is not closed; expected {% endraw %}.');
  }
  const span = { start: found.index, end: found.index + found[0].length };
  const [, before = '', behind = ''] = found;
  return { kind: 'tag', inner: span, before, behind, ...span };
}

function trimmed(text: string, previous: Mark | undefined, next: Mark | undefined): string {
  let kept = text;
  if (previous?.behind === '-') kept = kept.trimStart();
  else if (isBlock(previous) && previous?.behind !== '+') kept = kept.replace(/^\r?\n/, '');
  if (next?.before === '-') return kept.trimEnd();
  if (!isBlock(next) || next?.before === '+') return kept;
  // Only where the tag begins its line.
  const line = kept.lastIndexOf('\n') + 1;
  const isFirst = line > 0 || previous === undefined || kept.length < text.length;
  return isFirst && kept.slice(line).trim() === '' ? kept.slice(0, line) : kept;
}

function isBlock(mark: Mark | undefined): boolean {
  return mark !== undefined && mark.kind !== 'output';
}
