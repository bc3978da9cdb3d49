import type { ValueHistory } from '@/common/expression/value-history';
import { Missing } from '@/common/expression/values';
import { matchingOverrides, type OverriddenNode } from '@/common/monitoring/check-override';
import { itemScope, type ListedItem } from '@/common/monitoring/listed-items';
import type { Evaluator } from '../expression/evaluator';
import { isNever, watchInputs } from '../expression/inputs';
import { BaselineStore } from './baseline-store';
import type { CheckEntry } from './check-entry';
import { type CheckVariant, isEnabled, variantsOf, withVariant } from './check-variants';
import type { CheckContext, RunCheck } from './run-check';
import { type LearnedResult, runWithHistory } from './run-with-history';

export interface CheckContextDeps {
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings' | 'markOf'>;
  /** The groups that this node is in. */
  readonly groups: () => ReadonlySet<string>;
  /** Selects the check overrides for this node. */
  readonly nodeId?: string | undefined;
  readonly nodeName?: (() => string) | undefined;
  /** By default, baselines are kept in memory. */
  readonly baselines?: BaselineStore | undefined;
}

/** The evaluation contexts of checks and their items, with this node's overrides. */
export class CheckContexts {
  readonly baselines: BaselineStore;
  readonly #deps: CheckContextDeps;

  constructor(deps: CheckContextDeps) {
    this.#deps = deps;
    this.baselines = deps.baselines ?? new BaselineStore();
  }

  ofCheck(entry: CheckEntry, variant?: CheckVariant, item?: ListedItem): CheckContext {
    const { check, parameters } = entry;
    const scope = item && itemScope(item, entry.items.memoryOf(item.name));
    return (variables) => {
      const roots = { parameters, ...(variables && { variables }), ...(scope && { item: scope }) };
      const plain = this.#deps.evaluator.surroundings(roots);
      const context = check.usesHistory
        ? {
            ...plain,
            history: this.#historyOf(entry, subjectOf(variant, item), plain.clock.wallMs()),
          }
        : plain;
      return variant === undefined ? context : withVariant(context, variant);
    };
  }

  ofItem(entry: CheckEntry, item: ListedItem): CheckContext {
    return this.ofCheck(entry, this.#variantOf(entry, item.name), item);
  }

  /** Runs a check for one variant or item. Only this adds to the history of its values. */
  measure(
    entry: CheckEntry,
    run: RunCheck,
    { variant, item }: { readonly variant?: CheckVariant; readonly item?: ListedItem } = {},
  ): Promise<LearnedResult> {
    const { check } = entry;
    const context = item ? this.ofItem(entry, item) : this.ofCheck(entry, variant);
    if (!check.usesHistory) return run(check, context);
    return runWithHistory(
      { check, context, subject: subjectOf(variant, item) },
      run,
      this.baselines,
    );
  }

  /** Starts a run's use of the check's cache. Overrides depend on the node's name and groups. */
  beginRun({ results, check, overrides }: CheckEntry): void {
    results.begin(overrides.length === 0 ? check.resultInputs : null, this.#deps.evaluator.markOf);
    if (!check.usesHistory) return;
    const nowMs = this.#deps.evaluator.surroundings().clock.nowMs();
    this.baselines.of(check.id).beginRun(nowMs, check.definition.intervalMs);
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

  #historyOf({ check }: CheckEntry, subject: string, wallMs: number): ValueHistory {
    return {
      compare: (comparison) => {
        const found = this.baselines.of(check.id).observe(subject, comparison, wallMs);
        return found instanceof Missing ? found : found.verdict;
      },
    };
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

function subjectOf(variant: CheckVariant | undefined, item: ListedItem | undefined): string {
  return item?.name ?? variant?.mount ?? '';
}
