import type { SyntaxNode, Tree } from '@lezer/common';
import { parser } from '@prometheus-io/lezer-promql';
import { QueryFault } from '../graphite/query-fault';
import { Recent } from '../recent';
import { parsePromDuration } from './durations';
import { Offsets } from './offsets';
import type { Aggregation, Expression, Grouping, Matcher, Operation, Selector } from './syntax';

const QUERY_LENGTH_MAX = 16_384;
const DEPTH_MAX = 64;

const ALL: Grouping = { isOnly: false, labels: [] };
const NONE: Grouping = { isOnly: true, labels: [] };

/** A dashboard asks the same every few seconds. */
const PARSED = new Recent<string, Expression>(64);

/**
 * Reads a query with Prometheus' own grammar.
 * @throws {QueryFault} for what is no PromQL, and for the part of it that is not supported
 */
export function parseQuery(text: string): Expression {
  return PARSED.get(text) ?? PARSED.put(text, parsed(text));
}

function parsed(text: string): Expression {
  if (text.length > QUERY_LENGTH_MAX) {
    throw new QueryFault(`Expected at most ${QUERY_LENGTH_MAX} characters`);
  }
  const offsets = new Offsets(text, treeOf(text));
  const [root] = childrenOf(treeOf(offsets.rest).topNode);
  if (root === undefined) throw new QueryFault('Expected a query', 0);
  const expression = new QueryReader(text, offsets).read(root, 0);
  offsets.assertTaken();
  return expression;
}

function treeOf(text: string): Tree {
  const tree = parser.parse(text);
  tree.iterate({
    enter({ type, from }) {
      if (type.isError) throw new QueryFault('This is no PromQL', from);
    },
  });
  return tree;
}

class QueryReader {
  readonly #text: string;
  readonly #offsets: Offsets;

  constructor(text: string, offsets: Offsets) {
    this.#text = text;
    this.#offsets = offsets;
  }

  read(node: SyntaxNode, depth: number): Expression {
    if (depth > DEPTH_MAX) throw new QueryFault('This is nested too deeply', node.from);
    const at = node.from;
    switch (node.name) {
      case 'ParenExpr':
        return this.read(childrenOf(node)[0] ?? node, depth + 1);
      case 'NumberDurationLiteral':
        return { kind: 'number', value: this.#number(node), at };
      case 'VectorSelector':
        return { ...this.#selector(node), offsetMs: this.#offsets.take(node) };
      case 'MatrixSelector':
        return {
          ...this.#selectorIn(node),
          rangeMs: this.#duration(node.getChild('DurationExpr')),
          offsetMs: this.#offsets.take(node),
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
        throw new QueryFault(`${this.#word(node).slice(0, 64)} is not supported`, at);
    }
  }

  #word(node: SyntaxNode | null): string {
    return node === null ? '' : this.#text.slice(node.from, node.to);
  }

  #arguments(node: SyntaxNode, depth: number): Expression[] {
    const body = node.getChild('FunctionCallBody');
    return body === null ? [] : childrenOf(body).map((child) => this.read(child, depth + 1));
  }

  /** The sign belongs to it in the grammar. */
  #number(node: SyntaxNode): number {
    const word = this.#word(node).toLowerCase().replaceAll(/[\s_]/g, '');
    const sign = word.startsWith('-') ? -1 : 1;
    const digits = word.replace(/^[-+]/, '');
    if (digits === 'inf' || digits === 'nan')
      return digits === 'inf' ? sign * Infinity : Number.NaN;
    const value = Number(digits);
    if (!Number.isNaN(value)) return sign * value;
    const durationMs = parsePromDuration(digits);
    if (durationMs !== undefined) return (sign * durationMs) / 1_000;
    throw new QueryFault('Expected a number', node.from);
  }

  #duration(node: SyntaxNode | null): number {
    const duration = parsePromDuration(this.#word(node));
    if (duration !== undefined) return duration;
    throw new QueryFault('Expected a duration such as 5m', node?.from);
  }

  #selectorIn(node: SyntaxNode): Selector {
    const selector = node.getChild('VectorSelector');
    if (selector === null) throw new QueryFault('Expected a metric before the [', node.from);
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
    const word = this.#word(node);
    if (word.startsWith('`')) return word.slice(1, -1);
    const inside = word.slice(1, -1).replaceAll(/\\(.)/gs, (written, character) => {
      const known = ESCAPES[character];
      if (known === undefined)
        throw new QueryFault(`${written} is not supported in a text`, node.from);
      return known;
    });
    return inside;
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
    const odd =
      others.find(({ name }) => name !== 'BoolModifier' && name !== 'MatchingModifierClause') ??
      clause?.getChild('GroupLeft') ??
      clause?.getChild('GroupRight');
    if (odd) throw new QueryFault(`${this.#word(odd)} is not supported`, odd.from);
    const operation: Operation = {
      kind: 'operation',
      operator: this.#word(operator ?? null).toLowerCase(),
      isBool: node.getChild('BoolModifier') !== null,
      matching: clause ? this.#grouping(clause, clause.getChild('On') !== null) : ALL,
      left: this.read(first, depth + 1),
      right: this.read(last, depth + 1),
      at: node.from,
    };
    return operation.operator === '^' ? signLast(operation, first) : operation;
  }

  #aggregation(node: SyntaxNode, depth: number): Aggregation {
    const modifier = node.getChild('AggregateModifier');
    const given = this.#arguments(node, depth);
    const of = given.at(-1);
    if (of === undefined || given.length > 2) {
      throw new QueryFault(
        'Expected one metric, and for topk and the like a number before it',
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
    const list = node.getChild('GroupingLabels');
    return { isOnly, labels: list === null ? [] : childrenOf(list).map((one) => this.#label(one)) };
  }
}

function negative(right: Expression): Operation {
  const { at } = right;
  const left = { kind: 'number', value: -1, at } as const;
  return { kind: 'operation', operator: '*', left, right, isBool: false, matching: ALL, at };
}

/** `-2 ^ 2` is -4, though the grammar has the sign with the 2. */
function signLast(power: Operation, first: SyntaxNode): Operation {
  const { left } = power;
  const isSigned =
    first.name === 'NumberDurationLiteral' && left.kind === 'number' && left.value < 0;
  return isSigned ? negative({ ...power, left: { ...left, value: -left.value } }) : power;
}

const ESCAPES: Readonly<Record<string, string>> = {
  '\\': '\\',
  '"': '"',
  "'": "'",
  n: '\n',
  t: '\t',
  r: '\r',
};

function childrenOf(node: SyntaxNode): SyntaxNode[] {
  const found: SyntaxNode[] = [];
  for (let child = node.firstChild; child !== null; child = child.nextSibling) {
    if (child.name !== 'LineComment') found.push(child);
  }
  return found;
}
