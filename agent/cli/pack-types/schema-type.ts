import { z } from 'zod';
import { commented, type MemberText, objectType } from './type-text';

/** The subset of JSON Schema that rule parameters use. */
interface Schema {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
}

const PLAIN: Readonly<Record<string, string>> = {
  string: 'string',
  number: 'number',
  integer: 'number',
  boolean: 'boolean',
  null: 'null',
};

/** A schema's input type as TypeScript. */
export function typeOfSchema(schema: z.ZodType): string {
  return typeOf(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }) as Schema);
}

function typeOf(schema: Schema): string {
  const { type, items } = schema;
  const words = schema.const === undefined ? schema.enum : [schema.const];
  if (words !== undefined) return words.map((each) => JSON.stringify(each)).join(' | ');
  const choices = schema.anyOf ?? schema.oneOf;
  if (choices !== undefined) return [...new Set(choices.map(typeOf))].join(' | ');
  if (typeof type === 'object') return type.map((each) => PLAIN[each] ?? 'unknown').join(' | ');
  if (type === 'array') return `readonly (${typeOf(items ?? {})})[]`;
  return type === 'object' ? typeOfObject(schema) : (PLAIN[type ?? ''] ?? 'unknown');
}

function typeOfObject({ properties, required = [], additionalProperties }: Schema): string {
  if (properties === undefined && typeof additionalProperties === 'object') {
    return `{ readonly [key: string]: ${typeOf(additionalProperties)} }`;
  }
  const members = Object.entries(properties ?? {}).map(([name, inner]): MemberText => {
    const help = commented(inner.description ?? '');
    return { name, help, isOptional: !required.includes(name), type: typeOf(inner) };
  });
  return objectType(members);
}
