import type { SyntaxNode, Tree } from '@lezer/common';
import { QueryFault } from '../graphite/query-fault';
import { parsePromDuration } from './durations';

const EXPECTED = 'Expected a metric before one offset, and a duration behind it';

/**
 * The offsets of a query, taken out of it. The grammar is that of an editor, and has an offset with all that stands
 * before it: `a - b offset 1d * 2` would be `(a - b) offset 1d * 2`. For Prometheus it is of the last selector.
 */
export class Offsets {
  /** The query with blanks in their place. */
  readonly rest: string;
  /** Milliseconds, by where that ends which they follow. */
  readonly #left = new Map<number, number>();

  /** @throws {QueryFault} for one that is no duration */
  constructor(text: string, tree: Tree) {
    let rest = text;
    tree.iterate({
      enter: ({ name, node }) => {
        if (name !== 'OffsetExpr') return;
        const from = node.firstChild?.to ?? node.from;
        this.#left.set(from, durationOf(text, node));
        rest = rest.slice(0, from) + ' '.repeat(node.to - from) + rest.slice(node.to);
      },
    });
    this.rest = rest;
  }

  /** Milliseconds of the one that follows a selector; 0 for none. */
  take({ to }: SyntaxNode): number {
    const offsetMs = this.#left.get(to) ?? 0;
    this.#left.delete(to);
    return offsetMs;
  }

  /** @throws {QueryFault} when one followed something else */
  assertTaken(): void {
    const [at] = this.#left.keys();
    if (at !== undefined) throw new QueryFault(EXPECTED, at);
  }
}

function durationOf(text: string, offset: SyntaxNode): number {
  const { from, to } = offset.getChild('OffsetDurationExpr') ?? offset;
  const word = text.slice(from, to);
  const offsetMs = parsePromDuration(word.replace(/^[-+]\s*/, ''));
  if (offsetMs === undefined) throw new QueryFault(EXPECTED, from);
  return word.startsWith('-') ? -offsetMs : offsetMs;
}
