import type { ExpressionFunction } from './define-function';
import { ExpressionError, OperationError, type Span } from './errors';
import { LIMITS } from './limits';
import type { BinaryOperator } from './operators';
import { parseOperand } from './parse-operand';
import { concatenated, parseFilter, parseTest } from './parse-template-syntax';
import type { Path } from './path';
import type { CompareNode, CompareOperator, ConditionalNode, LogicNode, Node } from './syntax';
import { TokenReader } from './token-reader';
import { tokenize } from './tokenize';

/** The names available to an expression. */
export interface Language {
  readonly functions: ReadonlyMap<string, ExpressionFunction>;
  /** Valid first path segments. */
  readonly roots: ReadonlySet<string>;
  /**
   * Filters for `value | name`. Setting this enables template syntax: bare variables, `x.key`
   * lookups and tests such as `is defined`.
   */
  readonly filters?: ReadonlyMap<string, ExpressionFunction>;
  /**
   * Why a path can never exist. Only file validation sets this; at run time an absent value is
   * missing, because it may appear later.
   */
  readonly pathProblem?: (path: Path) => string | undefined;
}

/**
 * Parses an expression.
 * @throws {ExpressionError} with the position and expected input
 */
export function parse(source: string, language: Language): Node {
  if (source.length > LIMITS.sourceLength) {
    const span = { start: LIMITS.sourceLength, end: LIMITS.sourceLength };
    const problem = `an expression can have at most ${LIMITS.sourceLength} characters, found ${source.length}.`;
    throw new ExpressionError(source.slice(0, LIMITS.sourceLength), span, problem);
  }
  return parseWithin(source, { start: 0, end: source.length }, language, { nodes: 0, depth: 0 });
}

/** Size counters shared by an expression and its nested defaults. */
export interface ReadSize {
  nodes: number;
  depth: number;
}

/** For parsing several expressions, as in template tags. */
export function createParser(
  source: string,
  within: Span,
  language: Language,
  size: ReadSize,
): Parser {
  const reader = new TokenReader(source, tokensOf(source, within, language), size);
  const parser: Parser = {
    reader,
    language,
    expression: () => parseConditional(parser),
    unconditional: () => parseOr(parser),
    within: (inner) => parseWithin(source, inner, language, size),
  };
  return parser;
}

function parseWithin(source: string, within: Span, language: Language, size: ReadSize): Node {
  const parser = createParser(source, within, language, size);
  const { reader } = parser;
  if (reader.peek().kind === 'end') throw reader.problem('expected an expression, found nothing.');
  const node = parser.expression();
  if (reader.peek().kind === 'end') return node;
  throw reader.unexpected('an operator or the end');
}

function tokensOf(source: string, within: Span, { roots }: Language) {
  try {
    return tokenize(source, within, (word) => roots.has(word));
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    throw new ExpressionError(source, within, error.message);
  }
}

export interface Parser {
  readonly reader: TokenReader;
  readonly language: Language;
  /** Parses a full expression, starting at the lowest precedence. */
  expression(): Node;
  /** Parses an expression without a trailing `if`. */
  unconditional(): Node;
  /** Parses a source range independently. */
  within(span: Span): Node;
}

function parseConditional(parser: Parser): Node {
  const { reader } = parser;
  return reader.nested(() => {
    const then = parseOr(parser);
    if (!reader.takeName('if')) return then;
    const condition = parseOr(parser);
    const isShort = parser.language.filters !== undefined && reader.peek().kind !== 'name';
    if (isShort) return reader.node(conditional(then, condition, emptyAt(condition.end)));
    if (!reader.takeName('else')) throw reader.unexpected('else followed by a value');
    const otherwise = parser.expression();
    return reader.node(conditional(then, condition, otherwise));
  });
}

function conditional(then: Node, condition: Node, otherwise: Node): ConditionalNode {
  const span = { start: then.start, end: otherwise.end };
  return { kind: 'conditional', condition, then, otherwise, ...span };
}

function emptyAt(at: number): Node {
  return { kind: 'literal', value: '', start: at, end: at };
}

function parseOr(parser: Parser): Node {
  return parseLogic(parser, 'or', () => parseLogic(parser, 'and', () => parseNot(parser)));
}

function parseLogic(parser: Parser, operator: LogicNode['operator'], operand: () => Node): Node {
  const { reader } = parser;
  const first = operand();
  const operands = [first];
  // Jinja2 has no && and ||, so templates reject them.
  const takeSign = () =>
    parser.language.filters === undefined && reader.takeOperator(operator === 'or' ? '||' : '&&');
  while (reader.takeName(operator) || takeSign()) operands.push(operand());
  const last = operands.at(-1) ?? first;
  if (operands.length === 1) return first;
  return reader.node({ kind: 'logic', operator, operands, start: first.start, end: last.end });
}

function parseNot(parser: Parser): Node {
  const { reader } = parser;
  const { start } = reader.peek();
  if (!reader.takeName('not')) return parseCompare(parser);
  return reader.nested(() => {
    const operand = parseNot(parser);
    return reader.node({ kind: 'not', operand, start, end: operand.end });
  });
}

function parseCompare(parser: Parser): Node {
  const { reader } = parser;
  const first = parseBinary(parser, 0);
  const rest: CompareNode['rest'][number][] = [];
  for (;;) {
    const operator = takeCompare(reader);
    if (operator === undefined) break;
    rest.push({ operator, operand: parseBinary(parser, 0) });
  }
  const last = rest.at(-1);
  if (last === undefined) return first;
  const span = { start: first.start, end: last.operand.end };
  return reader.node({ kind: 'compare', first, rest, ...span });
}

const COMPARE: ReadonlySet<string> = new Set(['==', '!=', '<', '<=', '>', '>=']);

function takeCompare(reader: TokenReader): CompareOperator | undefined {
  const token = reader.peek();
  if (token.kind === 'operator' && COMPARE.has(token.text)) {
    reader.next();
    return token.text as CompareOperator;
  }
  if (reader.takeName('in')) return 'in';
  if (reader.takeName('is')) return reader.takeName('not') ? 'is not' : 'is';
  if (token.kind !== 'name' || token.text !== 'not') return undefined;
  reader.next();
  if (reader.takeName('in')) return 'not in';
  throw reader.unexpected('in after not');
}

/** Ascending precedence. Operators in a row have equal precedence and are left-associative. */
const LEVELS: readonly (readonly BinaryOperator[])[] = [
  ['|'],
  ['^'],
  ['&'],
  ['+', '-'],
  ['*', '/', '//', '%'],
];

function parseBinary(parser: Parser, level: number): Node {
  const operators = LEVELS[level];
  const isTemplate = parser.language.filters !== undefined;
  if (operators === undefined) return isTemplate ? parseTemplatePower(parser) : parseUnary(parser);
  const { reader } = parser;
  const joins = isTemplate && operators.includes('+');
  const operand = () => {
    let node = parseBinary(parser, level + 1);
    while (joins && reader.takeOperator('~')) {
      node = reader.node(concatenated(node, parseBinary(parser, level + 1)));
    }
    return node;
  };
  let left = operand();
  for (;;) {
    const operator = operators.find((each) => reader.takeOperator(each));
    if (operator === undefined) return left;
    const right = operand();
    left = reader.node({
      kind: 'binary',
      operator,
      left,
      right,
      start: left.start,
      end: right.end,
    });
  }
}

function parseUnary(parser: Parser): Node {
  const { reader } = parser;
  const { start } = reader.peek();
  const operator = (['-', '+', '~'] as const).find((each) => reader.takeOperator(each));
  if (operator === undefined) return parsePower(parser);
  return reader.nested(() => {
    const operand = parseUnary(parser);
    return reader.node({ kind: 'unary', operator, operand, start, end: operand.end });
  });
}

/** Binds tighter than a sign on its left and looser than one on its right: `-2 ** -2`. */
function parsePower(parser: Parser): Node {
  const { reader } = parser;
  const left = parseOperand(parser);
  if (parser.language.filters !== undefined || !reader.takeOperator('**')) return left;
  return reader.nested(() => {
    const right = parseUnary(parser);
    const span = { start: left.start, end: right.end };
    return reader.node({ kind: 'binary', operator: '**', left, right, ...span });
  });
}

/** Jinja binds signs first, then filters and tests, then powers from left to right. */
function parseTemplatePower(parser: Parser): Node {
  const { reader } = parser;
  let left = parseFiltered(parser);
  while (reader.takeOperator('**')) {
    const right = parseFiltered(parser);
    const span = { start: left.start, end: right.end };
    left = reader.node({ kind: 'binary', operator: '**', left, right, ...span });
  }
  return left;
}

function parseFiltered(parser: Parser): Node {
  const { reader } = parser;
  let node = parseUnary(parser);
  for (;;) {
    if (reader.takeOperator('|')) node = parseOperand(parser, parseFilter(parser, node));
    else if (reader.takeName('is')) node = parseTest(parser, node, () => parseOperand(parser));
    else return node;
  }
}
