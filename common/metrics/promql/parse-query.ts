import type { SyntaxNode, Tree } from '@lezer/common';
import { parser } from '@prometheus-io/lezer-promql';
import { BoundedCache } from '@/common/base/bounded-cache';
import { QueryError } from '../graphite/query-error';
import { typeOf } from './check-types';
import { childrenOf, readDuration, readNumber } from './literals';
import { labelSpellings } from './metric-labels';
import { Modifiers } from './modifiers';
import type {
  Aggregation,
  Expression,
  Grouping,
  Matcher,
  Milliseconds,
  Operation,
  Selector,
  Subquery,
} from './syntax';
import { unquote } from './unquote';

const QUERY_LENGTH_MAX = 16_384;
const DEPTH_MAX = 64;
/** Terms side by side, as in `a or b or c`, which the grammar nests to the left. */
const CHAIN_MAX = 1_024;

const ALL: Grouping = { isOnly: false, labels: [] };
const NONE: Grouping = { isOnly: true, labels: [] };

/** Dashboards and rules repeat their queries. */
const PARSED = new BoundedCache<string, Expression>(64);

/**
 * Parses a query with Prometheus' own grammar and checks its types.
 * @throws {QueryError} for invalid or unsupported PromQL
 */
export function parseQuery(text: string): Expression {
  return PARSED.get(text) ?? PARSED.put(text, parsed(text));
}

/** Parses a query and checks its types, without the cache. */
function parsed(written: string): Expression {
  if (written.length > QUERY_LENGTH_MAX) {
    throw new QueryError(`Expected at most ${QUERY_LENGTH_MAX} characters`);
  }
  const text = normalised(written);
  const modifiers = new Modifiers(text, treeOf(text));
  const [root] = childrenOf(treeOf(modifiers.rest).topNode);
  if (root === undefined) throw new QueryError('Expected a query', 0);
  const expression = new QueryReader(text, modifiers).read(root, 0);
  modifiers.assertConsumed();
  typeOf(expression);
  return expression;
}

/** Strings and comments, then two spellings that Prometheus accepts and the grammar does not. */
const SPELLINGS =
  /("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|#.*)|(?<![\w.])(\d+)\.(?![\w.])|\b(?:step|range)(?=\()/gi;

/** Rewrites `2.` and `STEP()`, keeping all positions. */
function normalised(text: string): string {
  return text.replaceAll(SPELLINGS, (word, literal?: string, digits?: string) => {
    return literal ?? (digits === undefined ? word.toLowerCase() : `${digits} `);
  });
}

function treeOf(text: string): Tree {
  const tree = parser.parse(text);
  tree.iterate({
    enter({ type, from }) {
      if (type.isError) throw new QueryError('Invalid PromQL syntax', from);
    },
  });
  return tree;
}

class QueryReader {
  readonly #text: string;
  readonly #modifiers: Modifiers;

  constructor(text: string, modifiers: Modifiers) {
    this.#text = text;
    this.#modifiers = modifiers;
  }

  read(node: SyntaxNode, depth: number): Expression {
    if (depth > DEPTH_MAX)
      throw new QueryError(
        `The query is nested too deeply: the limit is ${DEPTH_MAX} levels, or about 1,000 terms in a row`,
        node.from,
      );
    const at = node.from;
    switch (node.name) {
      case 'ParenExpr':
        return this.read(childrenOf(node)[0] ?? node, depth + 1);
      case 'NumberDurationLiteral':
        return { kind: 'number', value: readNumber(this.#text, node), at };
      case 'StringLiteral':
        return { kind: 'string', value: this.#string(node), at };
      case 'SubqueryExpr':
        return this.#subquery(node, depth);
      case 'VectorSelector':
        return { ...this.#selector(node), ...this.#modifiers.take(node) };
      case 'MatrixSelector':
        return {
          ...this.#selectorIn(node),
          rangeMs: this.#duration(node.getChild('DurationExpr') ?? node),
          ...this.#modifiers.take(node),
        };
      case 'UnaryExpr':
        return this.#unary(node, depth);
      case 'BinaryExpr':
        return this.#operation(node, depth);
      case 'AggregateExpr':
        return this.#aggregation(node, depth);
      case 'FunctionCall':
        return {
          kind: 'call',
          name: this.#word(node.getChild('FunctionIdentifier')),
          arguments: this.#arguments(node, depth),
          at,
        };
      default:
        throw new QueryError(`${this.#word(node).slice(0, 64)} is not supported`, at);
    }
  }

  #word(node: SyntaxNode | null): string {
    return node === null ? '' : this.#text.slice(node.from, node.to);
  }

  #arguments(node: SyntaxNode, depth: number): Expression[] {
    const body = node.getChild('FunctionCallBody');
    return body === null ? [] : childrenOf(body).map((child) => this.read(child, depth + 1));
  }

  #duration(node: SyntaxNode): Milliseconds {
    const duration = readDuration(this.#text, node);
    if (typeof duration !== 'number' || duration > 0) return duration;
    throw new QueryError('Expected a duration greater than 0, such as 5m', node.from);
  }

  #subquery(node: SyntaxNode, depth: number): Subquery {
    const [of = node, range = node, step] = childrenOf(node);
    if (of.name === 'BinaryExpr' || of.name === 'UnaryExpr') {
      throw new QueryError('Expected parentheses around the expression of a subquery', node.from);
    }
    return {
      kind: 'subquery',
      of: this.read(of, depth + 1),
      rangeMs: this.#duration(range),
      stepMs: step && this.#duration(step),
      ...this.#modifiers.take(node),
      at: node.from,
    };
  }

  #selectorIn(node: SyntaxNode): Selector {
    const selector = node.getChild('VectorSelector');
    if (selector === null) throw new QueryError('Expected a metric before the [', node.from);
    return this.#selector(selector);
  }

  #selector(node: SyntaxNode): Selector {
    const name = node.getChild('Identifier');
    const list = node.getChild('LabelMatchers');
    const matchers = list === null ? [] : childrenOf(list).map((child) => this.#matcher(child));
    if (name !== null) matchers.push({ label: '__name__', operator: '=', value: this.#word(name) });
    return { kind: 'selector', matchers, rangeMs: undefined, offsetMs: 0, at: node.from };
  }

  #matcher(node: SyntaxNode): Matcher {
    const [label, operator, value] = childrenOf(node);
    if (label === undefined || operator === undefined || value === undefined) {
      // {"metric"} is another way to write its name.
      return { label: '__name__', operator: '=', value: this.#string(node) };
    }
    return {
      label: this.#label(label),
      operator: this.#word(operator) as Matcher['operator'],
      value: this.#string(value),
    };
  }

  #label(node: SyntaxNode): string {
    return node.name === 'LabelName' ? this.#word(node) : this.#string(node);
  }

  #string(node: SyntaxNode): string {
    return unquote(this.#word(node), node.from);
  }

  #unary(node: SyntaxNode, depth: number): Expression {
    const [sign, of] = childrenOf(node);
    const right = this.read(of ?? node, depth + 1);
    return this.#word(sign ?? null) === '+' ? right : negative(right);
  }

  #operation(node: SyntaxNode, depth: number): Operation {
    const [first = node, operator, ...others] = childrenOf(node);
    const last = others.pop() ?? node;
    const clause = node.getChild('MatchingModifierClause');
    const odd = others.find(
      ({ name }) => name !== 'BoolModifier' && name !== 'MatchingModifierClause',
    );
    if (odd) throw new QueryError(`${this.#word(odd)} is not supported`, odd.from);
    const operation: Operation = {
      kind: 'operation',
      operator: this.#word(operator ?? null).toLowerCase(),
      isBool: node.getChild('BoolModifier') !== null,
      matching: clause ? this.#grouping(clause, clause.getChild('On') !== null) : ALL,
      ...(clause && this.#group(clause)),
      left: this.read(first, depth + DEPTH_MAX / CHAIN_MAX),
      right: this.read(last, depth + 1),
      at: node.from,
    };
    return operation.operator === '^' ? signLast(operation, first) : operation;
  }

  #group(clause: SyntaxNode): Pick<Operation, 'group'> {
    const isLeft = clause.getChild('GroupLeft') !== null;
    if (!isLeft && clause.getChild('GroupRight') === null) return {};
    const labels = this.#labels(clause.getChildren('GroupingLabels')[1]);
    return { group: { side: isLeft ? 'left' : 'right', labels } };
  }

  #aggregation(node: SyntaxNode, depth: number): Aggregation {
    const modifier = node.getChild('AggregateModifier');
    const given = this.#arguments(node, depth);
    const of = given.at(-1);
    if (of === undefined || given.length > 2) {
      throw new QueryError(
        'Expected one metric, preceded by a number for aggregations such as topk',
        node.from,
      );
    }
    return {
      kind: 'aggregation',
      name: this.#word(node.getChild('AggregateOp')).toLowerCase(),
      parameter: given.length === 2 ? given[0] : undefined,
      of,
      by: modifier ? this.#grouping(modifier, modifier.getChild('By') !== null) : NONE,
      at: node.from,
    };
  }

  #grouping(node: SyntaxNode, isOnly: boolean): Grouping {
    return { isOnly, labels: this.#labels(node.getChild('GroupingLabels')) };
  }

  #labels(list: SyntaxNode | null | undefined): string[] {
    return list ? childrenOf(list).flatMap((one) => labelSpellings(this.#label(one))) : [];
  }
}

function negative(right: Expression): Operation {
  const { at } = right;
  const left = { kind: 'number', value: -1, at } as const;
  return { kind: 'operation', operator: '*', left, right, isBool: false, matching: ALL, at };
}

/** `-2 ^ 2` is -4, although the grammar binds the sign to the base. */
function signLast(power: Operation, first: SyntaxNode): Operation {
  const { left } = power;
  const isSigned =
    first.name === 'NumberDurationLiteral' && left.kind === 'number' && left.value < 0;
  return isSigned ? negative({ ...power, left: { ...left, value: -left.value } }) : power;
}
