import type { Node } from 'typescript/ast';
import { Unknown } from './unknown';

/** The chosen option of each question. Other questions get their first option. */
export type Answers = ReadonlyMap<string, string>;

export type Coverage = Map<string, Set<unknown>>;

/** These answers lead to no statement: the code throws, returns early or recurses too deeply. */
export class DeadEnd extends Error {}

/** One evaluation, with one answer to each question about an unknown value. */
export class Trial {
  /** The outcomes of each condition, lookup and question that it reached. */
  readonly coverage: Coverage = new Map();
  /** The statements and expressions that it evaluated. */
  readonly visited = new Set<Node>();
  readonly #answers: Answers;
  readonly #asked = new Map<string, { options: readonly string[]; chosen: unknown }>();

  constructor(answers: Answers) {
    this.#answers = answers;
  }

  choose<Option>(question: string, at: Node, list: () => readonly Option[]): Option {
    return this.#asked.getOrInsertComputed(question, () => {
      const values = list();
      const options = values.map((value) => (value instanceof Unknown ? '?' : `=${String(value)}`));
      const index = Math.max(0, options.indexOf(this.#answers.get(question) ?? ''));
      this.#record(`?${idOf(at)}`, options[index]);
      return { options, chosen: values[index] };
    }).chosen as Option;
  }

  /** Replaces an unknown with one of the literals of its type, if it has any. */
  resolve(value: unknown): unknown {
    if (!(value instanceof Unknown)) return value;
    const chosen = this.choose(value.name, value.origin, () => value.candidates());
    return chosen instanceof Unknown ? value : chosen;
  }

  isTruthy(given: unknown): boolean {
    const value = this.resolve(given);
    if (!(value instanceof Unknown)) return Boolean(value);
    return this.choose(`!!${value.name}`, value.origin, () => [true, false]);
  }

  /** An unknown number is 1. @throws {Underivable} for any other unknown */
  text(given: unknown): string {
    const value = this.resolve(given);
    return value instanceof Unknown && value.isNumber ? '1' : String(value);
  }

  cover(at: Node, outcome: unknown): void {
    this.#record(`${idOf(at)}`, outcome);
  }

  #record(place: string, outcome: unknown): void {
    this.coverage.getOrInsertComputed(place, () => new Set()).add(outcome);
  }

  /** The answers that differ from these in one question. */
  *neighbours(): Generator<Answers> {
    for (const [question, { options }] of this.#asked) {
      const current = this.#answers.get(question) ?? options[0];
      for (const option of options)
        if (option !== current) yield new Map(this.#answers).set(question, option);
    }
  }
}

const ids = new Map<Node, number>();

export function idOf(node: Node): number {
  return ids.getOrInsert(node, ids.size);
}
