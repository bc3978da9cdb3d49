// What the types at a call state about its statement.
import * as ast from 'typescript/ast';
import { SymbolFlags, type Type, TypeFlags } from 'typescript/sync';
import type { CallPath } from './derive-texts';
import type { Source } from './source';

/** `any` also stands for objects and lists, whose contents are not compared. */
export type ValueKind = 'string' | 'number' | 'bigint' | 'boolean' | 'Date' | 'any';

export interface Expectations {
  /** The properties of the `Row` type. */
  readonly row: Readonly<Record<string, readonly ValueKind[]>>;
  readonly optional: readonly string[];
  /** The number of values, if they are written as a list. */
  readonly valueCount: number | undefined;
  /** For each value that is `JSON.stringify(rows)`, the keys of these rows. */
  readonly jsonKeys: readonly (readonly string[] | undefined)[];
}

export function expectationsOf(path: CallPath, source: Source): Expectations {
  const { checker } = source;
  const given = path.at(-1)?.arguments[1];
  const values = given === undefined ? [] : listed(given);
  const row: Record<string, ValueKind[]> = {};
  const properties = membersOf(rowType(path, source)).flatMap((one) => one.getProperties());
  const optional = properties
    .filter(({ flags }) => flags & SymbolFlags.Optional)
    .map(({ name }) => name);
  for (const property of properties)
    row[property.name] = [
      ...(row[property.name] ?? []),
      ...membersOf(checker.getTypeOfSymbol(property).getNonNullableType()).map(kindOf),
    ];
  const jsonKeys = (values ?? []).map((value) => jsonKeysOf(value, source));
  return { row, optional, valueCount: values?.length, jsonKeys };
}

function listed(values: ast.Node): readonly ast.Node[] | undefined {
  const isPlain =
    ast.isArrayLiteralExpression(values) && !values.elements.some(ast.isSpreadElement);
  return isPlain ? [...values.elements] : undefined;
}

/** A generic function passes on the type that its caller names. */
function rowType(path: CallPath, source: Source): Type | undefined {
  let type: Type | undefined;
  for (const call of path.toReversed()) {
    const [argument] = call.typeArguments ?? [];
    if (argument === undefined) break;
    type = source.checker.getTypeFromTypeNode(argument);
    if (!type.isTypeParameter()) break;
  }
  return type;
}

function jsonKeysOf(value: ast.Node, source: Source): string[] | undefined {
  if (!ast.isCallExpression(value) || value.expression.getText() !== 'JSON.stringify')
    return undefined;
  const type = value.arguments[0] && source.typeOf(value.arguments[0]);
  const rows = membersOf(type?.getNumberIndexType() ?? type);
  const keys = rows.flatMap((row) => row.getProperties().map(({ name }) => name));
  return keys.length > 0 ? keys : undefined;
}

function membersOf(type: Type | undefined): readonly Type[] {
  if (type === undefined) return [];
  return type.isUnionType() ? type.getTypes() : [type];
}

function kindOf(type: Type): ValueKind {
  if (type.flags & TypeFlags.StringLike) return 'string';
  if (type.flags & TypeFlags.NumberLike) return 'number';
  if (type.flags & TypeFlags.BigIntLike) return 'bigint';
  if (type.flags & TypeFlags.BooleanLike) return 'boolean';
  return type.getSymbol()?.name === 'Date' ? 'Date' : 'any';
}
