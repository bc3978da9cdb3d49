import { parseArguments } from '../parse-arguments';
import type { Parser } from '../parser';
import { createPath } from '../path';
import type { Node } from '../syntax';
import type { Statement } from './statement';

/** `name`, or `key, value`. */
export function readNames({ reader }: Parser): string[] {
  const names: string[] = [];
  do {
    const token = reader.peek();
    if (token.kind !== 'name') throw reader.unexpected('a variable name');
    names.push(token.text);
    reader.next();
  } while (reader.takeOperator(','));
  return names;
}

/** The rest of a `set` tag after its names. */
export function readAssignment(parser: Parser, names: readonly string[]): Statement {
  const { reader } = parser;
  const isAttribute = names.length === 1 && reader.takeOperator('.');
  const [key, surplus] = isAttribute ? readNames(parser) : [];
  if (surplus !== undefined) throw reader.problem('assign one attribute at a time.');
  reader.expectOperator('=', 'and the value');
  if (key !== undefined) {
    return {
      kind: 'modify',
      target: createPath(names.join(), []),
      key,
      names: [],
      value: parser.expression(),
    };
  }
  const ahead = reader.source.slice(reader.peek().start);
  if (/^\w+\.append\(/.test(ahead)) return readAppend(parser, names);
  if (ahead.startsWith('namespace('))
    return { kind: 'set', names, value: readNamespace(parser), isMutable: true };
  const value = parser.expression();
  return { kind: 'set', names, value, isMutable: value.kind === 'list' };
}

/** `list.append(item)`. @param names receive its result, which is None */
export function readAppend(parser: Parser, names: readonly string[]): Statement {
  const { reader } = parser;
  const target = createPath(readNames(parser).join(), []);
  if (!(reader.takeOperator('.') && reader.takeName('append') && reader.takeOperator('('))) {
    throw reader.unexpected('.append(item)');
  }
  const value = parser.expression();
  reader.expectOperator(')', 'after the item');
  return { kind: 'modify', target, key: undefined, names, value };
}

function readNamespace(parser: Parser): Node {
  const { reader } = parser;
  const { start } = reader.next();
  reader.expectOperator('(', 'after namespace');
  const {
    positional: [surplus],
    named,
    end,
  } = parseArguments(parser);
  if (surplus !== undefined) throw reader.problem('expected name=value.', surplus);
  const pairs = named.map(({ name, span, value }): [Node, Node] => [
    { kind: 'literal', value: name, start: span.start, end: span.end },
    value,
  ]);
  return reader.node({ kind: 'dict', pairs, start, end });
}
