import type { Prisma } from './generated/client';

/** A value for a JSON column, stored as `JSON.stringify` writes it. Null is JSON's, not SQL's. */
export function toJson(value: unknown): { toJSON(): unknown } {
  return { toJSON: () => ({ $type: 'Json', value: JSON.stringify(value) }) };
}

/** A JSON column as the type that was stored in it. This is not checked. */
export function fromJson<Value>(json: Prisma.JsonValue): Value {
  return json as Value;
}
