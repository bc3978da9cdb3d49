// The standard library, for arguments that may be unknown.
import type { Node } from 'typescript/ast';
import type { Scope } from './scope';
import { idOf } from './trial';
import { Underivable, Unknown } from './unknown';

/** None of these has an effect outside its arguments. */
export const GLOBALS = new Map<string, unknown>(
  Object.entries({ Array, Infinity, JSON, Map, Math, Number, Object, Set, String }),
);

const PREDICATE_METHODS = ['filter', 'find', 'findIndex', 'some', 'every'];
const ELEMENT_METHODS = ['map', 'flatMap', 'forEach', 'join', 'filter'];
/** These store their arguments without reading them. */
const STORING_METHODS = ['push', 'unshift', 'concat'];

interface Call {
  readonly node: Node;
  /** The receiver and the name of a method. */
  readonly owner: unknown;
  readonly key: string;
  readonly target: unknown;
  readonly values: readonly unknown[];
}

export function callBuiltIn({ node, owner, key, target, values }: Call, scope: Scope): unknown {
  const list =
    owner instanceof Unknown && ELEMENT_METHODS.includes(key) ? elementsOf(owner) : owner;
  if (Array.isArray(list)) return callOnList(list, key, values, scope);
  if (target === Object.entries || target === Object.keys || target === Object.values)
    return Reflect.apply(target as () => unknown, owner, [propertiesOf(values[0], scope)]);
  if (target instanceof Unknown) return scope.unknown(node, `${target.name}#${idOf(node)}`);
  return Reflect.apply(target as () => unknown, owner, known(values, scope));
}

function callOnList(
  list: unknown[],
  key: string,
  values: readonly unknown[],
  scope: Scope,
): unknown {
  const apply = (receiver: unknown[], given: readonly unknown[]): unknown =>
    Reflect.apply(Reflect.get(receiver, key), receiver, given);
  if (STORING_METHODS.includes(key)) return apply(list, values);
  const given = known(values, scope);
  if (key === 'join')
    return apply(
      list.map((item) => scope.trial.text(item)),
      given,
    );
  if (!PREDICATE_METHODS.includes(key)) return apply(list, given);
  const test = given[0] as (...item: unknown[]) => unknown;
  return apply(list, [(...item: unknown[]) => scope.trial.isTruthy(test(...item))]);
}

function known(values: readonly unknown[], scope: Scope): unknown[] {
  return values.map((given) => {
    const value = scope.trial.resolve(given);
    if (value instanceof Unknown) throw new Underivable(value.origin);
    return value;
  });
}

/** An unknown list has two elements, so that the text includes their separator. */
export function elementsOf(list: unknown): unknown[] {
  if (!(list instanceof Unknown)) return [...((list ?? []) as Iterable<unknown>)];
  const type = () => list.type()?.getNonNullableType().getNumberIndexType();
  const element = new Unknown(`${list.name}[]`, list.origin, type);
  // Literals vary independently. Objects do not, because they may be recursive.
  const isLiteral = element.candidates().length > 1;
  return [element, isLiteral ? new Unknown(`${list.name}[1]`, list.origin, type) : element];
}

/** An unknown object has the properties of its type. */
export function propertiesOf(given: unknown, scope: Scope): Record<string, unknown> {
  const object = scope.trial.resolve(given);
  if (!(object instanceof Unknown)) return { ...(object as object) };
  const type = object.type()?.getNonNullableType();
  if (type === undefined || type.getIndexInfos().length > 0) throw new Underivable(object.origin);
  return Object.fromEntries(
    type.getProperties().map((property) => {
      const typeOfProperty = () => scope.source.checker.getTypeOfSymbol(property);
      const value = new Unknown(`${object.name}.${property.name}`, object.origin, typeOfProperty);
      return [property.name, value];
    }),
  );
}
