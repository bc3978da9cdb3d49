import { ExpressionError, type Span } from './errors';
import { LIMITS } from './limits';
import type { ReadSize } from './parser';
import { childrenOf, type Node } from './syntax';
import type { Token } from './tokens';

/** Suggestions for syntax borrowed from other languages. */
const SUGGESTIONS: ReadonlyMap<string, string> = new Map([
  ['&&', 'and'],
  ['||', 'or'],
  ['!', 'not'],
  ['=', '=='],
  ['<>', '!='],
]);

/** Unsupported Python keywords. */
const UNSUPPORTED_KEYWORDS: ReadonlySet<string> = new Set([
  'for',
  'lambda',
  'while',
  'import',
  'await',
  'async',
  'yield',
  'def',
  'class',
  'return',
]);

/** Whether a word is an unsupported Python keyword. */
export function isForeign(word: string): boolean {
  return UNSUPPORTED_KEYWORDS.has(word);
}

/** Token cursor that enforces the syntax tree limits. */
export class TokenReader {
  readonly source: string;
  readonly #tokens: readonly Token[];
  readonly #size: ReadSize;
  readonly #heights = new WeakMap<Node, number>();
  #at = 0;

  constructor(source: string, tokens: readonly Token[], size: ReadSize) {
    this.source = source;
    this.#tokens = tokens;
    this.#size = size;
  }

  peek(): Token {
    const token = this.#tokens[this.#at] ?? this.#tokens.at(-1);
    if (token === undefined) throw new Error('missing end token');
    return token;
  }

  /** The first token. */
  first(): Token {
    return this.#tokens[0] ?? this.peek();
  }

  next(): Token {
    const token = this.peek();
    this.#at += 1;
    return token;
  }

  takeOperator(text: string): boolean {
    return this.#take('operator', text);
  }

  takeName(text: string): boolean {
    return this.#take('name', text);
  }

  /**
   * @returns its position
   * @throws {ExpressionError} if it is absent
   */
  expectOperator(text: string, where: string): Span {
    const token = this.peek();
    if (this.takeOperator(text)) return token;
    throw this.unexpected(`${text} ${where}`);
  }

  /**
   * Parses one nesting level.
   * @throws {ExpressionError} if too deep
   */
  nested<Result>(read: () => Result): Result {
    this.#size.depth += 1;
    if (this.#size.depth > LIMITS.depth) {
      throw this.problem(`nesting exceeds ${LIMITS.depth} levels.`);
    }
    const result = read();
    this.#size.depth -= 1;
    return result;
  }

  /**
   * Counts a node against the limits.
   * @throws {ExpressionError} if the tree is too large or deep
   */
  node<Kind extends Node>(node: Kind): Kind {
    this.#size.nodes += 1;
    if (this.#size.nodes > LIMITS.nodes) {
      throw this.problem(
        `an expression can have at most ${LIMITS.nodes} parts; move some into a variable.`,
      );
    }
    const height = 1 + Math.max(0, ...childrenOf(node).map((each) => this.#heights.get(each) ?? 1));
    this.#heights.set(node, height);
    if (height <= LIMITS.depth) return node;
    throw new ExpressionError(
      this.source,
      node,
      `more than ${LIMITS.depth} chained operations; move some into a variable.`,
    );
  }

  problem(problem: string, span: Span = this.peek()): ExpressionError {
    const { start, end } = span;
    return new ExpressionError(this.source, { start, end }, problem);
  }

  /** @param expected such as `a value` */
  unexpected(expected: string): ExpressionError {
    const token = this.peek();
    const found = this.source.slice(token.start, token.end);
    const suggestion = SUGGESTIONS.get(found);
    if (suggestion !== undefined) return this.problem(`use ${suggestion} instead of ${found}.`);
    if (isForeign(found)) {
      return this.problem(`${found} is not supported; expected ${expected}.`);
    }
    const shown = token.kind === 'end' ? 'the end' : found.slice(0, 40);
    return this.problem(`expected ${expected}, found ${shown}.`);
  }

  #take(kind: 'operator' | 'name', text: string): boolean {
    const token = this.peek();
    if (token.kind !== kind || token.text !== text) return false;
    this.#at += 1;
    return true;
  }
}
