import { QueryError } from './query-error';

/** `at` is the offset in the target text. */
export type Expression =
  | { readonly kind: 'pattern'; readonly pattern: string; readonly at: number }
  | { readonly kind: 'literal'; readonly value: Literal; readonly at: number }
  | Call;

export type Literal = string | number | boolean | null;

export interface Call {
  readonly kind: 'call';
  readonly name: string;
  readonly arguments: readonly Argument[];
  readonly at: number;
}

export interface Argument {
  /** Set for keyword arguments: `func="max"`. */
  readonly name?: string;
  readonly value: Expression;
}

const TARGET_LENGTH_MAX = 16_384;
const DEPTH_MAX = 32;

/** Matches metric patterns, function names and numbers. Commas are allowed inside braces. */
const WORD = /(?:\{[^{}()'"]*\}|[^\s(),'"{}|\\=])+/y;
const NAMED = /([A-Za-z_]\w*)\s*=\s*/y;
const SPACES = /\s*/y;
const TEXT = /"([^"]*)"|'([^']*)'/y;
const NUMBER = /^-?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i;
const FUNCTION_NAME = /^[A-Za-z_]\w*$/;
const WORDS: Readonly<Record<string, Literal>> = {
  true: true,
  false: false,
  none: null,
  inf: Number.POSITIVE_INFINITY,
};

/**
 * Parses a Graphite target: `alias(sumSeries(web.*.cpu), "all")`, or the piped form
 * `web.*.cpu|sumSeries()|alias("all")`.
 * @throws {QueryError}
 */
export function parseTarget(text: string): Expression {
  if (text.length > TARGET_LENGTH_MAX) {
    throw new QueryError(`Expected at most ${TARGET_LENGTH_MAX} characters`);
  }
  return new TargetParser(text).parse();
}

class TargetParser {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): Expression {
    const expression = this.#piped(0);
    if (this.#at < this.#text.length) throw this.#unexpected('the end');
    return expression;
  }

  #piped(depth: number): Expression {
    let expression = this.#callOrPattern(depth);
    while (this.#takes('|')) {
      const call = this.#callOrPattern(depth);
      if (call.kind !== 'call') throw new QueryError('Expected a function after the |', call.at);
      expression = { ...call, arguments: [{ value: expression }, ...call.arguments] };
    }
    return expression;
  }

  #callOrPattern(depth: number): Expression {
    this.#match(SPACES);
    const at = this.#at;
    const [word] = this.#match(WORD) ?? [];
    if (word === undefined) throw this.#unexpected('a metric or a function');
    if (!this.#takes('(')) return { kind: 'pattern', pattern: word, at };
    if (!FUNCTION_NAME.test(word)) throw new QueryError(`Invalid function name ${word}`, at);
    if (depth >= DEPTH_MAX) throw new QueryError(`Expected at most ${DEPTH_MAX} nested calls`, at);
    return { kind: 'call', name: word, arguments: this.#arguments(depth + 1), at };
  }

  #arguments(depth: number): Argument[] {
    const found: Argument[] = [];
    if (this.#takes(')')) return found;
    for (;;) {
      this.#match(SPACES);
      const at = this.#at;
      const name = this.#match(NAMED)?.[1];
      if (name === undefined && found.at(-1)?.name !== undefined) {
        throw new QueryError('Positional arguments must come before keyword arguments', at);
      }
      const value = this.#argument(depth);
      found.push(name === undefined ? { value } : { name, value });
      if (this.#takes(')')) return found;
      if (!this.#takes(',')) throw this.#unexpected('"," or ")"');
    }
  }

  #argument(depth: number): Expression {
    const at = this.#at;
    const text = this.#match(TEXT);
    if (text !== undefined) return { kind: 'literal', value: text[1] ?? text[2] ?? '', at };
    const expression = this.#piped(depth);
    if (expression.kind !== 'pattern') return expression;
    const { pattern } = expression;
    if (NUMBER.test(pattern)) return { kind: 'literal', value: Number(pattern), at };
    const word = pattern.toLowerCase();
    if (!Object.hasOwn(WORDS, word)) return expression;
    return { kind: 'literal', value: WORDS[word] as Literal, at };
  }

  /** Consumes a match of `pattern` at the current position. */
  #match(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text) ?? undefined;
    if (found !== undefined) this.#at += found[0].length;
    return found;
  }

  /** Consumes `mark` and surrounding spaces, if it comes next. */
  #takes(mark: string): boolean {
    this.#match(SPACES);
    if (this.#text[this.#at] !== mark) return false;
    this.#at += 1;
    this.#match(SPACES);
    return true;
  }

  #unexpected(wanted: string): QueryError {
    const found = this.#text[this.#at];
    const what = found === undefined ? 'the end of the target' : JSON.stringify(found);
    return new QueryError(`Expected ${wanted}, found ${what}`, this.#at);
  }
}
