import type { SyntaxNode, Tree } from '@lezer/common';
import { QueryError } from '../graphite/query-error';
import { checkedMs, childrenOf, readDuration, readNumber } from './literals';
import type { Milliseconds, TimeModifiers } from './syntax';

const EXPECTED = 'Expected a metric followed by a single offset or @ modifier';

/**
 * Extracts the `offset` and `@` modifiers from a query. The grammar applies them to everything before
 * them, so `a - b offset 1d * 2` would be `(a - b) offset 1d * 2`. In Prometheus they apply to `b`.
 */
export class Modifiers {
  /** The query with blanks in their place. */
  readonly rest: string;
  /** By the end of the selector or subquery that they follow. */
  readonly #pending = new Map<number, Partial<TimeModifiers>>();

  /** @throws {QueryError} for a repeated or invalid modifier */
  constructor(text: string, tree: Tree) {
    let rest = text;
    const ownerByEnd = new Map<number, number>();
    tree.iterate({
      enter: () => undefined,
      leave: ({ name, node }) => {
        if (name !== 'OffsetExpr' && name !== 'StepInvariantExpr') return;
        const from = node.firstChild?.to ?? node.from;
        const owner = ownerByEnd.get(from) ?? from;
        ownerByEnd.set(node.to, owner);
        const value = childrenOf(node).at(-1) ?? node;
        if (name === 'OffsetExpr') this.#add(owner, 'offsetMs', readDuration(text, value));
        else this.#add(owner, 'pinnedMs', readTime(text, value));
        rest = rest.slice(0, from) + ' '.repeat(node.to - from) + rest.slice(node.to);
      },
    });
    this.rest = rest;
  }

  #add(owner: number, key: keyof TimeModifiers, value: Milliseconds): void {
    const known = this.#pending.get(owner) ?? {};
    if (key in known) throw new QueryError(EXPECTED, owner);
    this.#pending.set(owner, { ...known, [key]: value });
  }

  /** The modifiers that follow a node. */
  take({ to }: SyntaxNode): TimeModifiers {
    const modifiers = { offsetMs: 0, ...this.#pending.get(to) };
    this.#pending.delete(to);
    return modifiers;
  }

  /** @throws {QueryError} if a modifier follows anything but a selector or subquery */
  assertConsumed(): void {
    const [at] = this.#pending.keys();
    if (at !== undefined) throw new QueryError(EXPECTED, at);
  }
}

function readTime(text: string, node: SyntaxNode): Milliseconds {
  if (node.getChild('AtStart') !== null) return ({ startMs }) => startMs;
  if (node.getChild('AtEnd') !== null) return ({ endMs }) => endMs;
  return checkedMs(readNumber(text, node), node.from);
}
