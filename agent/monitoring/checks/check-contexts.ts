import type { RootScope } from '@/common/expression/scope';
import { matchingOverrides, type OverriddenNode } from '@/common/monitoring/check-override';
import { itemScope, type ListedItem } from '@/common/monitoring/listed-items';
import type { Evaluator } from '../expression/evaluator';
import { isNever, watchInputs } from '../expression/inputs';
import type { CheckEntry } from './check-entry';
import { type CheckVariant, isEnabled, variantsOf, withVariant } from './check-variants';
import type { CheckContext } from './run-check';

export interface CheckContextDeps {
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings' | 'markOf'>;
  /** The groups that this node is in. */
  readonly groups: () => ReadonlySet<string>;
  /** Selects the check overrides for this node. */
  readonly nodeId?: string | undefined;
  readonly nodeName?: (() => string) | undefined;
}

/** The evaluation contexts of checks and their items, with this node's overrides. */
export class CheckContexts {
  readonly #deps: CheckContextDeps;

  constructor(deps: CheckContextDeps) {
    this.#deps = deps;
  }

  ofCheck({ parameters }: CheckEntry, variant?: CheckVariant, item?: RootScope): CheckContext {
    return (variables) => {
      const roots = { parameters, ...(variables && { variables }), ...(item && { item }) };
      const context = this.#deps.evaluator.surroundings(roots);
      return variant === undefined ? context : withVariant(context, variant);
    };
  }

  ofItem(entry: CheckEntry, item: ListedItem): CheckContext {
    const scope = itemScope(item, entry.items.memoryOf(item.name));
    return this.ofCheck(entry, this.#variantOf(entry, item.name), scope);
  }

  /** Starts a run's use of the check's cache. Overrides depend on the node's name and groups. */
  beginRun({ results, check, overrides }: CheckEntry): void {
    results.begin(overrides.length === 0 ? check.resultInputs : null, this.#deps.evaluator.markOf);
  }

  /** @returns a test of whether everything that decides if the check applies is still the same */
  watchApplicability({ check, overrides }: CheckEntry): () => boolean {
    if (overrides.length > 0) return isNever;
    const { groups, evaluator } = this.#deps;
    const isOutside = (): boolean => check.isFor?.(groups()) === false;
    if (isOutside()) return isOutside;
    const isSame = watchInputs(check.conditionInputs, evaluator.markOf);
    return () => !isOutside() && isSame();
  }

  /** The enabled variants of a check without `for_each`. */
  variants({ overrides }: CheckEntry): CheckVariant[] {
    return variantsOf(overrides, this.#node(), this.#deps.evaluator.surroundings().scope);
  }

  isEnabled(entry: CheckEntry): boolean {
    const { overrides, check } = entry;
    if (overrides.length === 0) return true;
    if (check.items === null) return this.variants(entry).length > 0;
    return ['', ...overrides.map(({ mount }) => mount)].some((name) =>
      this.isItemEnabled(entry, name),
    );
  }

  isItemEnabled(entry: CheckEntry, name: string): boolean {
    const variant = this.#variantOf(entry, name);
    return variant === undefined || isEnabled(variant);
  }

  #variantOf({ overrides }: CheckEntry, name: string): CheckVariant | undefined {
    if (overrides.length === 0) return undefined;
    return {
      mount: name,
      overrides: matchingOverrides(overrides, this.#node(), name),
      mounts: null,
    };
  }

  #node(): OverriddenNode {
    return {
      id: this.#deps.nodeId ?? '',
      name: this.#deps.nodeName?.(),
      groups: this.#deps.groups(),
    };
  }
}
