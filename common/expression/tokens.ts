import type { Span } from './errors';
import type { Value } from './values';

export type Token = NumberToken | TextToken | NameToken | OperatorToken | ReferenceToken | EndToken;

interface NumberToken extends Span {
  readonly kind: 'number';
  readonly value: Value;
}

/** A string literal with decoded escapes. */
export interface TextToken extends Span {
  readonly kind: 'text';
  readonly text: string;
  /** Embedded references, with positions in `text` and the source. */
  readonly references: readonly InnerReference[];
}

interface InnerReference {
  readonly textStart: number;
  readonly textEnd: number;
  readonly span: Span;
}

interface NameToken extends Span {
  readonly kind: 'name';
  readonly text: string;
}

interface OperatorToken extends Span {
  readonly kind: 'operator';
  readonly text: string;
}

/** `{{…}}`; the content is parsed later. */
interface ReferenceToken extends Span {
  readonly kind: 'reference';
}

interface EndToken extends Span {
  readonly kind: 'end';
}
