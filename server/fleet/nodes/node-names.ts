import { AppError } from '@/common/base/errors';
import { grouped } from '@/common/base/grouped';
import { AMBIGUOUS_NODE } from '@/common/base/node-ref';

export interface NamedNode {
  readonly id: string;
  readonly name: string;
  readonly hostname: string;
}

/** Finds nodes by ID, else by name, else by host name, ignoring case. */
export class NodeNames {
  readonly #indexes: readonly ReadonlyMap<string, readonly NamedNode[]>[];

  constructor(nodes: readonly NamedNode[]) {
    this.#indexes = (['id', 'name', 'hostname'] as const).map((field) =>
      grouped(nodes, (node) => node[field].toLowerCase()),
    );
  }

  matching(typed: string): readonly NamedNode[] {
    const key = typed.toLowerCase();
    return this.#indexes.find((index) => index.has(key))?.get(key) ?? [];
  }

  /** @throws {AppError} INVALID for a name that several nodes have */
  idOf(typed: string): string | undefined {
    const ids = this.matching(typed).map(({ id }) => id);
    if (ids.length < 2) return ids[0];
    throw new AppError(
      'INVALID',
      `Several nodes are named ${typed}. Use an ID: ${ids.slice(0, 10).join(', ')}.`,
      { reasonCode: AMBIGUOUS_NODE },
    );
  }
}
