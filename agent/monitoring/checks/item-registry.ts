import { rankOf } from '@/common/base/check-counts';
import { isProblem } from '@/common/base/check-state';
import type { CheckEvent, CheckResult } from '@/common/monitoring/check';
import {
  afterEnd,
  afterPending,
  afterResult,
  type CheckLifecycle,
  type CheckStep,
  type Instant,
  neverWorked,
  newCheckLifecycle,
} from '@/common/monitoring/check-lifecycle';
import type { ItemStatus } from '@/common/monitoring/check-status';
import { pickResultCodes } from '@/common/monitoring/check-traits';
import {
  type ItemMemory,
  itemOutput,
  type ListedItem,
  NEW_ITEM,
  parentOf,
  standsForList,
} from '@/common/monitoring/listed-items';
import type { CompiledCheck } from './compiled-check';
import { plainResult } from './run-check';
import type { LearnedResult } from './run-with-history';

/** An item with its last data and its state. */
export interface TrackedItem extends ListedItem, ItemMemory {
  readonly life: CheckLifecycle;
  readonly isMissing: boolean;
  /** It has had a confirmed problem. */
  readonly hasFailed?: boolean | undefined;
  /** Its child items that an operator has accepted. */
  readonly accepted?: readonly string[] | undefined;
}

export interface PresentItem extends ListedItem, Pick<TrackedItem, 'accepted'> {
  readonly is: 'present';
  readonly result: LearnedResult;
  readonly isRemembered: boolean;
}

/** What one run found out about an item. */
export type ItemOutcome =
  | PresentItem
  /** Absent, which is a result: a problem, or the end of one. */
  | { readonly is: 'absent'; readonly name: string; readonly result: CheckResult }
  /** Absent or skipped, and its problem stays open. */
  | { readonly is: 'unmeasured'; readonly name: string }
  /** Skipped without a problem. Its last output may no longer be true. */
  | { readonly is: 'skipped'; readonly name: string }
  /** Skipped without a problem, and shown until it has a result. */
  | ({ readonly is: 'pending'; readonly reason: string } & ListedItem)
  | { readonly is: 'ended'; readonly name: string; readonly reason: string };

/** A forgotten item is not listed for this long, so that its return is not seen as a recovery. */
const FORGOTTEN_MS = 60_000;

/** The items of one check. */
export class ItemRegistry {
  readonly #items: Map<string, TrackedItem>;
  readonly #forgottenUntilMs = new Map<string, number>();
  /** Reset by `#step`, which is part of every change of the items. */
  #sorted: readonly TrackedItem[] | undefined;
  #listedNowMs: number | undefined;
  /** The check has read its list at least once, also before a restart. */
  hasListed: boolean;
  /** The last run could not read the list. */
  isOutdated = false;
  /** Something changed that must survive a crash. The caller resets it. */
  hasLearned = false;

  constructor(stored?: readonly TrackedItem[]) {
    this.#items = new Map(stored?.map((item) => [item.name, item]));
    this.hasListed = stored !== undefined;
  }

  /** Worst first. */
  all(): readonly TrackedItem[] {
    this.#sorted ??= [...this.#items.values()].sort(
      (a, b) => rankOf(a.life.state) - rankOf(b.life.state) || (a.name < b.name ? -1 : 1),
    );
    return this.#sorted;
  }

  find(name: string): TrackedItem | undefined {
    return this.#items.get(name);
  }

  memoryOf(name: string): ItemMemory {
    return this.find(name) ?? { ...NEW_ITEM, isInitial: !this.hasListed };
  }

  /** @param whole the state of the check before this run */
  update(
    outcomes: readonly ItemOutcome[],
    { policy, definition }: CompiledCheck,
    whole: CheckLifecycle,
    at: Instant,
  ): CheckEvent[] {
    const passedMs = Math.min(
      at.nowMs - (this.#listedNowMs ?? at.nowMs),
      2 * definition.intervalMs,
    );
    for (const [name, untilMs] of this.#forgottenUntilMs) {
      if (untilMs <= at.nowMs) this.#forgottenUntilMs.delete(name);
    }
    const measured = (item: TrackedItem, result: CheckResult) => {
      const { life, events } = afterResult(item.life, named(item, result), policy, at);
      // Alerting recognises a continued problem by its start, also if it is less severe.
      const { sinceMs } = item.life === whole && isProblem(life.state) ? whole : life;
      return this.#step(item, { life: { ...life, sinceMs }, events });
    };
    const events = outcomes.flatMap((outcome) => {
      const known = this.find(outcome.name);
      if (this.#forgottenUntilMs.has(outcome.name)) return [];
      if (outcome.is === 'ended') return this.#end(outcome.name, outcome.reason, at);
      if (outcome.is === 'present')
        return measured(this.#seen(outcome, passedMs, whole, at), outcome.result);
      if (outcome.is === 'pending') return this.#postpone(outcome, outcome.reason, at);
      if (known === undefined) return [];
      return outcome.is === 'absent'
        ? measured({ ...known, isMissing: outcome.result.state !== 'ok' }, outcome.result)
        : this.#keep(known, outcome.is);
    });
    this.#listedNowMs = at.nowMs;
    this.hasListed = true;
    this.isOutdated = false;
    return events;
  }

  forget(name: string, at: Instant): CheckEvent[] {
    const item = this.find(name);
    const parent = item && this.find(parentOf(item) ?? '');
    if (parent)
      this.#items.set(parent.name, { ...parent, accepted: [...(parent.accepted ?? []), name] });
    this.#forgottenUntilMs.set(name, at.nowMs + FORGOTTEN_MS);
    return this.#end(name, 'forgotten by an operator', at);
  }

  /** Ends all items. */
  clear(reason: string, at: Instant): CheckEvent[] {
    this.hasListed = false;
    return [...this.#items.keys()].flatMap((name) => this.#end(name, reason, at));
  }

  statuses({ items, usesHistory }: CompiledCheck, whole: CheckLifecycle): ItemStatus[] {
    const isOutdated = whole.state === 'stale' || (whole.state === 'unknown' && this.isOutdated);
    return this.all().map(({ name, value, life, isMissing, isRemembered }) => ({
      name,
      state: life.state,
      sinceMs: life.sinceMs,
      output: life.last?.output ?? name,
      soft: life.soft && { state: life.soft.state, attempt: life.soft.attempt },
      isFlapping: life.isFlapping,
      neverWorked: neverWorked(life),
      isMissing: isMissing && isRemembered && items?.alertsOnAbsence === true,
      canForget:
        isMissing ||
        isOutdated ||
        (usesHistory && isProblem(life.state)) ||
        (parentOf({ name, value }) !== undefined && isProblem(life.state)) ||
        (items?.usesMemory === true && isRemembered && isProblem(life.state)),
      isOutdated,
      ...pickResultCodes(life.last),
    }));
  }

  #seen(
    { name, value, result, isRemembered, accepted }: PresentItem,
    passedMs: number,
    whole: CheckLifecycle,
    at: Instant,
  ): TrackedItem {
    const known = this.find(name);
    const { isInitial } = this.memoryOf(name);
    const seenMs = known === undefined ? 0 : known.seenMs + passedMs;
    const life = known?.life ?? this.#firstLife({ name, value }, result, whole, at);
    this.hasLearned ||=
      isRemembered !== known?.isRemembered || accepted?.length !== known?.accepted?.length;
    return {
      ...known,
      name,
      value,
      isInitial,
      seenMs,
      isRemembered,
      lastOk: result.state === 'ok' ? value : (known?.lastOk ?? null),
      accepted,
      life,
      isMissing: false,
    };
  }

  /** A problem from before the check had items continues in the items that cause it. */
  #firstLife(
    item: ListedItem,
    result: CheckResult,
    whole: CheckLifecycle,
    at: Instant,
  ): CheckLifecycle {
    const continues =
      !this.hasListed && whole.problem !== null && (result.state !== 'ok' || result.holds);
    // A list that can no longer be read is a failure, not a set-up task.
    const hasWorked = whole.hasWorked && standsForList(item);
    return continues ? whole : { ...newCheckLifecycle(at), hasWorked };
  }

  #postpone({ name, value }: ListedItem, reason: string, at: Instant): CheckEvent[] {
    const life = this.find(name)?.life ?? newCheckLifecycle(at);
    const item = { ...this.memoryOf(name), name, value, life, isMissing: false };
    return this.#step(item, afterPending(life, named(item, plainResult('ok', reason)), at));
  }

  #keep(item: TrackedItem, as: 'skipped' | 'unmeasured'): CheckEvent[] {
    return as === 'skipped'
      ? this.#step(item, skippedStep(item))
      : this.#step({ ...item, isMissing: true }, { life: item.life, events: [] });
  }

  #end(name: string, reason: string, at: Instant): CheckEvent[] {
    const item = this.find(name);
    if (item === undefined) return [];
    const events = this.#step(item, afterEnd(item.life, reason, at));
    this.#items.delete(name);
    this.hasLearned = true;
    return events;
  }

  /** Healthy items that come and go leave no history. */
  #step(item: TrackedItem, { life, events }: CheckStep): CheckEvent[] {
    this.#sorted = undefined;
    this.#items.set(item.name, {
      ...item,
      life,
      hasFailed: item.hasFailed || isProblem(life.state),
    });
    return events
      .filter((event) => event.kind !== 'state' || isProblem(event.from) || isProblem(event.to))
      .map((event) => ({ ...event, item: item.name }));
  }
}

function named(item: ListedItem, result: CheckResult): CheckResult {
  return { ...result, perfdata: [], output: itemOutput(item, result.output) };
}

function skippedStep({ name, life }: TrackedItem): CheckStep {
  const output = `${name} is not checked at present`;
  return { life: { ...life, last: life.last && { ...life.last, output } }, events: [] };
}
