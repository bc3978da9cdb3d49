import { nearest } from '@/common/base/nearest';
import type { Span } from '../errors';
import { createParser, type Language, type Parser } from '../parser';
import type { Node } from '../syntax';
import { TEMPLATE_LIMITS } from './limits';
import { readAppend, readAssignment, readNames } from './parse-assignment';
import { type Piece, splitTemplate } from './split-template';
import type { IfStatement, Statement } from './statement';

const TAGS = ['if', 'elif', 'else', 'endif', 'for', 'endfor', 'set', 'raw', 'block', 'do'] as const;

/** A tag whose keyword has been consumed. */
interface Tag {
  readonly word: string;
  readonly parser: Parser;
}

/**
 * Parses a template.
 * @throws {ExpressionError} with the position and expected input
 */
export function parseTemplate(source: string, language: Language): readonly Statement[] {
  const reader = new TemplateReader(source, language);
  const { body, tag } = reader.body();
  if (tag === undefined) return body;
  throw unexpectedTag(tag, 'no block is open');
}

class TemplateReader {
  readonly #source: string;
  readonly #language: Language;
  readonly #pieces: readonly Piece[];
  #at = 0;
  #depth = 0;

  constructor(source: string, language: Language) {
    this.#source = source;
    this.#language = language;
    this.#pieces = splitTemplate(source);
  }

  /** Parses up to a closing or continuation tag. */
  body(): { readonly body: readonly Statement[]; readonly tag: Tag | undefined } {
    const body: Statement[] = [];
    for (;;) {
      const piece = this.#pieces[this.#at];
      this.#at += 1;
      if (piece === undefined) return { body, tag: undefined };
      if (piece.kind === 'text') body.push(piece);
      else if (piece.kind === 'output')
        body.push({ kind: 'output', value: this.#output(piece.inner) });
      else {
        const tag = this.#tag(piece.inner);
        const statement = this.#statement(tag);
        if (statement === undefined) return { body, tag };
        body.push(statement);
      }
    }
  }

  #parser(within: Span): Parser {
    return createParser(this.#source, within, this.#language, { nodes: 0, depth: 0 });
  }

  #output(within: Span): Node {
    const parser = this.#parser(within);
    const value = parser.expression();
    expectEnd(parser, 'an operator, | and a filter, or }}');
    return value;
  }

  #tag(within: Span): Tag {
    const parser = this.#parser(within);
    const token = parser.reader.next();
    return { word: token.kind === 'name' ? token.text : '', parser };
  }

  /** @returns `undefined` for a closing or continuation tag */
  #statement(tag: Tag): Statement | undefined {
    switch (tag.word) {
      case 'if':
        return this.#nested(tag, () => this.#if(tag));
      case 'for':
        return this.#nested(tag, () => this.#for(tag));
      case 'set':
      case 'block':
        return this.#nested(tag, () => this.#setOrBlock(tag));
      case 'do':
        return closed(tag, readAppend(tag.parser, []));
      case 'endset':
      case 'endblock':
      case 'elif':
      case 'else':
      case 'endif':
      case 'endfor':
        return undefined;
      default:
        throw unknownTag(tag);
    }
  }

  #nested<Result>({ parser }: Tag, read: () => Result): Result {
    this.#depth += 1;
    if (this.#depth > TEMPLATE_LIMITS.depth) {
      throw parser.reader.problem(`tag nesting exceeds ${TEMPLATE_LIMITS.depth} levels.`);
    }
    const result = read();
    this.#depth -= 1;
    return result;
  }

  #setOrBlock(open: Tag): Statement {
    const { parser, word } = open;
    const names = readNames(parser);
    if (word === 'set' && (names.length > 1 || parser.reader.peek().kind !== 'end')) {
      const statement = readAssignment(parser, names);
      expectEnd(parser, 'an operator or %}');
      return statement;
    }
    expectEnd(parser, '%}');
    const { body, tag } = this.body();
    if (tag?.word !== `end${word}`) throw noEnd(open, tag, `end${word}`);
    tag.parser.reader.takeName(names.join());
    return closed(tag, {
      kind: 'block',
      body,
      name: word === 'set' ? names[0] : undefined,
    } as const);
  }

  #if(open: Tag): IfStatement {
    const branches: IfStatement['branches'][number][] = [];
    let next: Tag = open;
    for (;;) {
      const condition = next.parser.expression();
      expectEnd(next.parser, 'an operator or %}');
      const { body, tag } = this.body();
      branches.push({ condition, body });
      if (tag?.word === 'elif') next = tag;
      else return { kind: 'if', branches, otherwise: this.#rest(open, tag, 'endif') };
    }
  }

  #for(open: Tag): Statement {
    const { parser } = open;
    const names = readNames(parser);
    if (!parser.reader.takeName('in'))
      throw parser.reader.unexpected('in followed by a list or dict');
    const items = parser.unconditional();
    const condition = parser.reader.takeName('if') ? parser.expression() : undefined;
    expectEnd(parser, 'if and a condition, or %}');
    const { body, tag } = this.body();
    const otherwise = this.#rest(open, tag, 'endfor');
    return { kind: 'for', names, items, condition, body, otherwise };
  }

  /** Parses the optional `else` block and the closing tag. */
  #rest(open: Tag, tag: Tag | undefined, end: 'endif' | 'endfor'): readonly Statement[] {
    if (tag?.word === end) return closed(tag, []);
    if (tag?.word !== 'else') throw noEnd(open, tag, end);
    expectEnd(tag.parser, '%}');
    const { body, tag: last } = this.body();
    if (last?.word !== end) throw noEnd(open, last, end);
    return closed(last, body);
  }
}

function closed<Body>(tag: Tag, body: Body): Body {
  expectEnd(tag.parser, '%}');
  return body;
}

function expectEnd({ reader }: Parser, expected: string): void {
  if (reader.peek().kind !== 'end') throw reader.unexpected(expected);
}

function noEnd(open: Tag, found: Tag | undefined, end: string): Error {
  if (found !== undefined) return unexpectedTag(found, `expected {% ${end} %}`);
  return firstWord(open, `this ${open.word} is not closed; expected {% ${end} %}.`);
}

function unexpectedTag(tag: Tag, reason: string): Error {
  return firstWord(tag, `unexpected ${tag.word}: ${reason}.`);
}

function unknownTag(tag: Tag): Error {
  const near = nearest(tag.word, TAGS);
  const known =
    near === undefined ? `expected one of ${TAGS.join(', ')}.` : `Did you mean ${near}?`;
  return firstWord(tag, tag.word === '' ? known : `unknown tag ${tag.word}. ${known}`);
}

function firstWord({ parser }: Tag, problem: string): Error {
  return parser.reader.problem(problem, parser.reader.first());
}
