import { AppError } from '@/common/base/errors';
import { grouped } from '@/common/base/grouped';
import type { ChildRow, Relative } from './parent';
import { splitRef } from './parent-ref';

/** A node or monitor with its parents as they are stored. */
export interface GraphEntry extends Relative {
  readonly parents: readonly string[];
}

/** Resolves and validates the parents of all nodes and monitors. */
export class ParentGraph {
  readonly #entries: Map<string, GraphEntry>;
  /** By `node:<name in lower case>`. */
  readonly #named: ReadonlyMap<string, readonly GraphEntry[]>;

  constructor(entries: readonly GraphEntry[]) {
    this.#entries = new Map(entries.map((entry) => [entry.ref, entry]));
    const nodes = entries.filter(({ ref }) => splitRef(ref).kind === 'node');
    this.#named = grouped(nodes, ({ name }) => `node:${name.toLowerCase()}`);
  }

  all(): readonly Relative[] {
    return [...this.#entries.values()].map(({ ref, name }) => ({ ref, name }));
  }

  /** Everything that has parents. */
  children(): readonly ChildRow[] {
    return [...this.#entries.values()]
      .filter(({ parents }) => parents.length > 0)
      .map(({ ref, name }) => ({ ref, name, parents: this.parentsOf(ref) }));
  }

  parentsOf(ref: string): readonly Relative[] {
    const parents = (this.#entries.get(ref)?.parents ?? []).map((one) => this.#resolve(one));
    return [...new Map(parents.map((one) => [one.ref, one])).values()];
  }

  /** @throws {AppError} INVALID unless it names exactly one node or monitor */
  find(ref: string): Relative {
    const found = this.#resolve(ref);
    if (!found.isMissing) return found;
    const { kind, id } = splitRef(ref);
    const same = this.#named.get(ref.toLowerCase());
    throw new AppError(
      'INVALID',
      same === undefined
        ? `${kind === 'node' ? 'Node' : 'Monitor'} ${id} not found. Check the name, or add the ${kind} first.`
        : `Several nodes are named ${id}. Use one of ${same.map((one) => one.ref).join(', ')}.`,
    );
  }

  set(ref: string, parents: readonly string[]): void {
    this.#entries.set(ref, { ...this.find(ref), parents });
  }

  /** @throws {AppError} INVALID with the cycle, if one of these is its own ancestor */
  rejectCycles(refs: readonly string[]): void {
    for (const ref of refs) {
      const cycle = this.#pathTo(ref, ref, new Set());
      if (cycle === undefined) continue;
      const names = [ref, ...cycle].map((one) => this.#resolve(one).name);
      throw new AppError(
        'INVALID',
        `Parents must not form a cycle: ${names.join(' → ')}. Remove one of these parents.`,
      );
    }
  }

  #pathTo(target: string, from: string, seen: Set<string>): readonly string[] | undefined {
    for (const { ref } of this.parentsOf(from)) {
      if (ref === target) return [ref];
      if (seen.has(ref)) continue;
      seen.add(ref);
      const path = this.#pathTo(target, ref, seen);
      if (path !== undefined) return [ref, ...path];
    }
    return undefined;
  }

  #resolve(ref: string): Relative {
    const named = this.#named.get(ref.toLowerCase());
    const entry = this.#entries.get(ref) ?? (named?.length === 1 ? named[0] : undefined);
    return entry === undefined
      ? { ref, name: splitRef(ref).id, isMissing: true }
      : { ref: entry.ref, name: entry.name };
  }
}
