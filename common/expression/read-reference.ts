import { nearest } from '@/common/base/nearest';
import { ExpressionError, type Span } from './errors';
import { createPath, type Path } from './path';
import type { Node, ReferenceNode } from './syntax';

export interface ReferenceReader {
  readonly source: string;
  readonly roots: ReadonlySet<string>;
  /**
   * Parses a source range as a separate expression.
   * @throws {ExpressionError}
   */
  expression(within: Span): Node;
}

/** Unquoted defaults, as in the original OpsBro: `UNKNOWN`, `n/a`, `not known`. */
const BARE = /^[\w .,:/%+*'-]*$/;

/**
 * Reads `{{path}}`, `{{path|path}}` or `{{path||default}}`.
 * @throws {ExpressionError}
 */
export function readReference(reader: ReferenceReader, span: Span): ReferenceNode {
  const { source } = reader;
  const end = span.end - 2;
  const first = readPath(reader, { start: span.start + 2, end }, undefined);
  const paths: [Path, ...Path[]] = [first.path];
  let at = first.end;
  while (at < end) {
    const isDefault = source.startsWith('||', at);
    const start = at + (isDefault ? 2 : 1);
    const alternative = isDefault ? undefined : readAlternative(reader, { start, end }, first.path);
    if (alternative === undefined) {
      const otherwise = readDefault(reader, { start, end });
      return { kind: 'reference', paths, otherwise, ...span };
    }
    paths.push(alternative.path);
    at = alternative.end;
  }
  return { kind: 'reference', paths, otherwise: undefined, ...span };
}

interface ReadPath {
  readonly path: Path;
  readonly end: number;
}

/**
 * Parses the text after a single `|`: the next parameter to try or, for collectors, a default as
 * with `||`.
 */
function readAlternative(reader: ReferenceReader, within: Span, first: Path): ReadPath | undefined {
  const { source, roots } = reader;
  const [, word = '', dot] =
    /^\s*(\w{1,64})(\.)?/.exec(source.slice(within.start, within.end)) ?? [];
  if (dot !== undefined && roots.has(word)) return readPath(reader, within, undefined);
  return first.root === 'parameters' ? readPath(reader, within, first.root) : undefined;
}

/** @param root an implicit root, used instead of the first segment */
function readPath(reader: ReferenceReader, within: Span, root: string | undefined): ReadPath {
  const { segments, end } = readSegments(reader.source, within);
  if (root !== undefined) return { path: createPath(root, segments), end };
  const [written = '', ...rest] = segments;
  // The specification uses both spellings.
  const first = written === 'collectors' && !reader.roots.has(written) ? 'collector' : written;
  const span = { start: within.start, end };
  if (!reader.roots.has(first)) throw unknownRoot(reader, span, first);
  if (rest.length > 0) return { path: createPath(first, rest), end };
  throw new ExpressionError(
    reader.source,
    span,
    `expected a path under ${first}, such as {{${first}.name}}.`,
  );
}

function unknownRoot(
  { source, roots }: ReferenceReader,
  span: Span,
  found: string,
): ExpressionError {
  const near = nearest(found, roots);
  const known = `expected one of ${[...roots].join(', ')}`;
  const suggestion = near === undefined ? known : `did you mean ${near}`;
  const problem = `unknown namespace ${JSON.stringify(found.slice(0, 40))}; ${suggestion}${near === undefined ? '.' : '?'}`;
  return new ExpressionError(source, span, problem);
}

interface Segments {
  readonly segments: readonly string[];
  readonly end: number;
}

const SEGMENTS_MAX = 32;

/** Dot-separated segments. Double-quoted ones may contain dots and pipes: `."/mnt/a.b".`. */
function readSegments(source: string, { start, end }: Span): Segments {
  const segments: string[] = [];
  let at = start;
  for (;;) {
    const segment = readSegment(source, at, end);
    segments.push(segment.text);
    at = segment.end;
    if (segment.text === '' || segments.length > SEGMENTS_MAX) {
      const problem =
        segment.text === ''
          ? 'expected a name here in the path.'
          : `a path can have at most ${SEGMENTS_MAX} segments.`;
      throw new ExpressionError(source, { start: segment.start, end: at }, problem);
    }
    if (at >= end || source.charAt(at) !== '.') return { segments, end: at };
    at += 1;
  }
}

function readSegment(source: string, start: number, end: number) {
  const lead = /^\s*/.exec(source.slice(start, end))?.[0].length ?? 0;
  if (source.charAt(start + lead) === '"') return readQuotedSegment(source, start + lead, end);
  let at = start;
  while (at < end && !'.|'.includes(source.charAt(at))) at += 1;
  return { text: source.slice(start, at).trim(), start, end: at };
}

function readQuotedSegment(source: string, start: number, end: number) {
  const close = source.indexOf('"', start + 1);
  const rest = /^\s*/.exec(source.slice(close + 1, end))?.[0].length ?? 0;
  const next = close + 1 + rest;
  if (close !== -1 && close < end && (next >= end || '.|'.includes(source.charAt(next)))) {
    return { text: source.slice(start + 1, close), start, end: next };
  }
  throw new ExpressionError(source, { start, end: start + 1 }, 'expected " and then . | or }}.');
}

/** Parses an expression or, as in the original OpsBro, an unquoted string. */
function readDefault(reader: ReferenceReader, within: Span): Node {
  const text = reader.source.slice(within.start, within.end).trim();
  const bare: Node = { kind: 'literal', value: text, ...within };
  if (text === '') return bare;
  const [, word = ''] = /^(\w{1,64})\./.exec(text) ?? [];
  if (reader.roots.has(word)) {
    const { path, end } = readPath(reader, within, undefined);
    if (end >= within.end)
      return { kind: 'reference', paths: [path], otherwise: undefined, ...within };
  }
  try {
    return reader.expression(within);
  } catch (error) {
    if (error instanceof ExpressionError && BARE.test(text)) return bare;
    throw error;
  }
}
