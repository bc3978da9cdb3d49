import type { Node } from 'typescript/ast';
import { type Type, TypeFlags } from 'typescript/sync';

/** A value that exists only at run time, such as a parameter or the result of a query. */
export class Unknown {
  /** Equal for two reads of the same value: `filter.sort`. */
  readonly name: string;
  /** The expression that the evaluation could not follow. */
  readonly origin: Node;
  readonly type: () => Type | undefined;

  constructor(name: string, origin: Node, type: () => Type | undefined) {
    this.name = name;
    this.origin = origin;
    this.type = type;
  }

  /** The values that its type lists, with itself in place of an open type such as `string`. */
  candidates(): unknown[] {
    const type = this.type();
    const bound = type?.isTypeParameter() ? type.getConstraint() : type;
    const members = bound?.isUnionType() ? bound.getTypes() : [bound];
    return [...new Set(members.map((member) => (member ? this.#literal(member) : this)))];
  }

  #literal(type: Type): unknown {
    if (type.flags & TypeFlags.Undefined) return undefined;
    if (type.flags & TypeFlags.Null) return null;
    return type.isLiteralType() ? type.value : this;
  }

  get isNumber(): boolean {
    const flags = this.type()?.getNonNullableType().flags ?? 0;
    return (flags & (TypeFlags.NumberLike | TypeFlags.BigIntLike)) !== 0;
  }

  /** Stops built-in functions from computing with it. */
  [Symbol.toPrimitive](): never {
    throw new Underivable(this.origin);
  }

  toJSON(): never {
    throw new Underivable(this.origin);
  }
}

/** The evaluation needs a value, or syntax, that it cannot follow. */
export class Underivable extends Error {
  readonly origin: Node;

  constructor(origin: Node) {
    super('The value is not known before run time.');
    this.origin = origin;
  }
}
