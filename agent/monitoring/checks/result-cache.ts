import { Dict, isList, Numeral, type Value, WholeFloat } from '@/common/expression/values';
import type { CheckResult } from '@/common/monitoring/check';
import type { ItemMemory, ListedItem } from '@/common/monitoring/listed-items';
import { type CollectorMark, type Inputs, isNever, watchInputs } from '../expression/inputs';
import type { PresentItem } from './item-registry';

/** What has been evaluated for an item with this value and memory. */
interface CachedItem extends Omit<ItemMemory, 'seenMs'> {
  value: Value;
  isSkipped?: boolean;
  outcome?: PresentItem;
}

/**
 * A check's evaluations, for as long as its inputs stay the same. A cached result still counts as a
 * run, so attempts, durations and staleness are unaffected.
 */
export class ResultCache {
  /** The result of a check without `for_each`. */
  result: CheckResult | undefined;
  #isCurrent = isNever;
  #earlier = new Map<string, CachedItem>();
  #items = new Map<string, CachedItem>();

  /** Starts a run. Drops everything if an input has changed, and items that the last run lacked. */
  begin(inputs: Inputs, markOf: CollectorMark | undefined): void {
    if (!this.#isCurrent()) {
      this.#isCurrent = watchInputs(inputs, markOf);
      this.result = undefined;
      this.#items.clear();
    }
    this.#earlier = this.#items;
    this.#items = new Map();
  }

  /** An empty entry, unless the item is unchanged. The caller fills it in. */
  of({ name, value }: ListedItem, { isInitial, isRemembered }: ItemMemory): CachedItem {
    const known = this.#items.get(name) ?? this.#earlier.get(name);
    const isUnchanged =
      known?.isInitial === isInitial &&
      known.isRemembered === isRemembered &&
      isSame(known.value, value);
    const cached = isUnchanged ? known : { value, isInitial, isRemembered };
    cached.value = value;
    this.#items.set(name, cached);
    return cached;
  }
}

/** Stricter than `==`, because types and order show in outputs. Rare types count as changed. */
function isSame(left: Value, right: Value | undefined): boolean {
  if (Object.is(left, right)) return true;
  if (left instanceof Numeral) return right instanceof Numeral && left.text === right.text;
  if (left instanceof WholeFloat)
    return right instanceof WholeFloat && Object.is(left.number, right.number);
  if (left instanceof Dict)
    return right instanceof Dict && isSame([...left.entries.values()], [...right.entries.values()]);
  if (!isList(left) || right === undefined || !isList(right)) return false;
  return left.length === right.length && left.every((item, at) => isSame(item, right[at]));
}
