import { nearest } from '@/common/base/nearest';
import type { Path } from '../path';
import { findIn, type Origin, type Scope } from '../scope';
import { Missing, type Value } from '../values';
import { Mutables } from './mutables';

/** Template variables, which shadow the input scope. */
export class Variables implements Scope {
  readonly mutables = new Mutables();
  readonly #given: Scope;
  readonly #levels: Map<string, Value>[] = [new Map()];

  constructor(given: Scope) {
    this.#given = given;
  }

  lookup(path: Path): Value {
    const level = this.#levels.findLast((each) => each.has(path.root));
    const value = level?.get(path.root);
    return value === undefined ? this.#given.lookup(path) : findIn(value, path.segments, path.root);
  }

  origin(path: Path): Origin | undefined {
    return this.#given.origin(path);
  }

  set(name: string, value: Value): void {
    this.#levels.at(-1)?.set(name, value);
  }

  /** Runs in a temporary scope, such as one loop iteration. */
  within(run: () => void): void {
    this.#levels.push(new Map());
    run();
    this.#levels.pop();
  }
}

/** Plain names for a template: `{{ name }}`, `{{ name.key }}`. */
export function variableScope(values: ReadonlyMap<string, Value>): Scope {
  return {
    lookup({ root, segments }) {
      const value = values.get(root);
      if (value !== undefined) return findIn(value, segments, root);
      const near = nearest(root.slice(0, 60), values.keys());
      return new Missing(
        `unknown name ${root.slice(0, 60)}${near === undefined ? '' : `; did you mean ${near}?`}`,
      );
    },
    origin: () => undefined,
  };
}
