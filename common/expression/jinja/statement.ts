import type { Path } from '../path';
import type { Node } from '../syntax';

/** A template syntax tree node. */
export type Statement =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'output'; readonly value: Node }
  | SetStatement
  | ModifyStatement
  | BlockStatement
  | IfStatement
  | ForStatement;

export interface SetStatement {
  readonly kind: 'set';
  readonly names: readonly string[];
  readonly value: Node;
  /** A list literal or a namespace, which later tags may modify. */
  readonly isMutable: boolean;
}

/** Assigns the attribute `key` of a namespace or, without a key, appends to a list. */
export interface ModifyStatement {
  readonly kind: 'modify';
  readonly target: Path;
  readonly key: string | undefined;
  readonly value: Node;
  readonly names: readonly string[];
}

export interface BlockStatement {
  readonly kind: 'block';
  readonly body: readonly Statement[];
  /** The variable that captures the output, for `{% set name %}`. */
  readonly name: string | undefined;
}

export interface IfStatement {
  readonly kind: 'if';
  readonly branches: readonly { readonly condition: Node; readonly body: readonly Statement[] }[];
  readonly otherwise: readonly Statement[];
}

export interface ForStatement {
  readonly kind: 'for';
  readonly names: readonly string[];
  readonly items: Node;
  /** Optional item filter. */
  readonly condition: Node | undefined;
  readonly body: readonly Statement[];
  /** Rendered if there are no items. */
  readonly otherwise: readonly Statement[];
}
