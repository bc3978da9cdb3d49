import { rankOf } from '@/common/base/check-counts';
import { isProblem } from '@/common/base/check-state';
import { DAY_MS } from '@/common/base/duration';
import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import type { Program } from '@/common/expression/program';
import { ReplacedTimeout, resolveCondition } from '@/common/expression/replaced-timeout';
import { isTrue, Missing, type Value } from '@/common/expression/values';
import { type CheckResult, ITEM_LIMITS } from '@/common/monitoring/check';
import { contextOfCheck } from '@/common/monitoring/evaluate-check';
import {
  type ListedItem,
  listedItems,
  parentOf,
  pendingReasonOf,
  standsForList,
  unitOf,
} from '@/common/monitoring/listed-items';
import { CollectorAbsence } from '../expression/collector-scope';
import type { CheckContexts } from './check-contexts';
import type { CheckEntry } from './check-entry';
import { isMonitored, whenChildMissing, withAccepted } from './child-items';
import type { CompiledCheck, CompiledItems } from './compiled-check';
import type { ItemOutcome, PresentItem, TrackedItem } from './item-registry';
import {
  type CheckContext,
  missingValueResult,
  PARALLEL_MAX,
  plainResult,
  type RunCheck,
} from './run-check';

export interface ItemRunDeps {
  readonly contexts: CheckContexts;
  readonly run: RunCheck;
  /** Whether a check on this node expects an item of this name and does not find it. */
  readonly isMissing: (name: string) => boolean;
  /** Whether the availability check of a systemd unit's service reports that it is down. */
  readonly isCoveredUnit: (unit: string) => boolean;
}

/** One run of a check with `for_each`. */
export interface ItemRun extends Pick<CheckResult, 'perfdata' | 'durationMs'> {
  readonly outcomes: readonly ItemOutcome[];
}

const LIMIT_ITEM = 'item limit';
const PERFDATA_MAX = 200;
/** A recovered item stays listed this long, so that a server that was offline sees the recovery. */
const RECOVERED_MS = DAY_MS;

export async function listItems(
  list: Program,
  around: EvaluationContext,
): Promise<readonly ListedItem[] | Missing> {
  const replaced = new ReplacedTimeout();
  const found = await resolved('for_each', list, replaced.watch(around));
  // The list may lack items, whose alerts would end.
  return replaced.first ?? listedItems(found);
}

/** @returns an unknown result if the list cannot be read */
export async function runItems(
  entry: CheckEntry,
  rules: CompiledItems,
  deps: ItemRunDeps,
): Promise<ItemRun | CheckResult> {
  const around = deps.contexts.ofCheck(entry)();
  const { clock } = around;
  const begunMs = clock.nowMs();
  const found = await listItems(rules.list, around);
  // When the last disk or array disappears, so does its collector.
  const listed = found instanceof CollectorAbsence && entry.expectsItems ? [] : found;
  if (listed instanceof Missing) return missingValueResult(listed);
  const known = entry.items.all();
  const enabled = listed.filter(
    (item) => deps.contexts.isItemEnabled(entry, item.name) && isMonitored(item, entry.items),
  );
  deps.contexts.beginRun(entry);
  const measurable = new Set(await unskipped(entry, enabled, deps.contexts));
  const shown = enabled.filter((item) => measurable.has(item) || pendingReasonOf(item));
  const admitted = withinLimit(shown, known);
  const present = await measureAll(
    entry,
    rules,
    admitted.filter((item) => measurable.has(item)),
    deps,
  );
  const excess = shown.length - admitted.length;
  if (excess > 0) present.set(LIMIT_ITEM, limitOutcome(excess));
  const outcomes: ItemOutcome[] = [...present.values()].map((item) =>
    item.result.isLearning
      ? whilePending({ name: item.name, value: item.value }, entry, item.result.output)
      : withAccepted(item, listed, entry.items),
  );
  for (const item of admitted)
    if (!present.has(item.name)) outcomes.push(whilePending(item, entry));
  const names = new Set(enabled.map(({ name }) => name));
  const decided = new Set(outcomes.map(({ name }) => name));
  for (const item of known.filter(({ name }) => !decided.has(name))) {
    if (names.has(item.name) || isPartOfOutage(item, deps))
      outcomes.push(...whileSkipped(item, rules));
    else
      outcomes.push(await absence(entry, absenceRules(item, rules, listed, present), item, deps));
  }
  const perfdata = [...present.values()].flatMap(({ name, result }) =>
    result.perfdata.map((value) => ({
      ...value,
      label: `${name.slice(-60)} ${value.label.slice(0, 60)}`,
    })),
  );
  return {
    outcomes,
    perfdata: perfdata.slice(0, PERFDATA_MAX),
    durationMs: clock.nowMs() - begunMs,
  };
}

export async function withoutSkipped(
  check: CompiledCheck,
  items: readonly ListedItem[],
  contextOf: (item: ListedItem) => CheckContext,
): Promise<readonly ListedItem[]> {
  const measurable: ListedItem[] = [];
  for (const item of items) if (!(await isSkipped(check, contextOf(item)))) measurable.push(item);
  return measurable;
}

/** Like `withoutSkipped`, through the check's cache. */
async function unskipped(
  entry: CheckEntry,
  items: readonly ListedItem[],
  contexts: CheckContexts,
): Promise<readonly ListedItem[]> {
  if (entry.check.items?.skipIf === null) return items;
  const measurable: ListedItem[] = [];
  for (const item of items) {
    const cached = cachedItem(entry, item);
    cached.isSkipped ??= await isSkipped(entry.check, contexts.ofItem(entry, item));
    if (!cached.isSkipped) measurable.push(item);
  }
  return measurable;
}

async function isSkipped(check: CompiledCheck, context: CheckContext): Promise<boolean> {
  const skipIf = check.items?.skipIf ?? null;
  return skipIf !== null && isMet(skipIf, await contextOfCheck(check, context));
}

function cachedItem({ results, items }: CheckEntry, item: ListedItem) {
  return results.of(item, items.memoryOf(item.name));
}

/** A skipped item keeps its problem and what was learned. Otherwise it is not shown as OK. */
function whileSkipped({ name, life }: TrackedItem, rules: CompiledItems): ItemOutcome[] {
  if (isProblem(life.state)) return [{ is: 'unmeasured', name }];
  if (life.soft !== null) return [];
  const isKept = life.state !== 'pending' && (rules.alertsOnAbsence || rules.usesMemory);
  const reason = `${name} is now skipped`;
  return [isKept ? { is: 'skipped', name } : { is: 'ended', name, reason }];
}

function whilePending(
  item: ListedItem,
  { items }: CheckEntry,
  reason: string = pendingReasonOf(item) ?? '',
): ItemOutcome {
  return isProblem(items.find(item.name)?.life.state ?? 'pending')
    ? { is: 'unmeasured', name: item.name }
    : { is: 'pending', ...item, reason };
}

/** An item that stands for a list has recovered once the list is complete. */
function absenceRules(
  item: TrackedItem,
  rules: CompiledItems,
  listed: readonly ListedItem[],
  present: ReadonlyMap<string, PresentItem>,
): CompiledItems {
  if (standsForList(item) && !listed.some(standsForList))
    return { ...rules, whenMissing: 'ok', forgetIf: null, missingOutput: null };
  return { ...rules, whenMissing: whenChildMissing(item, present) ?? rules.whenMissing };
}

/** Known items keep their places. */
function withinLimit(listed: readonly ListedItem[], known: readonly TrackedItem[]): ListedItem[] {
  const names = new Set(known.map(({ name }) => name));
  names.delete(LIMIT_ITEM);
  return listed.filter(({ name }) => {
    if (names.size < ITEM_LIMITS.count) names.add(name);
    return names.has(name);
  });
}

function limitOutcome(excess: number): PresentItem {
  const output = `the ${LIMIT_ITEM} of ${ITEM_LIMITS.count} leaves ${excess} unchecked; narrow for_each or split the check`;
  return {
    is: 'present',
    name: LIMIT_ITEM,
    value: null,
    isRemembered: false,
    result: plainResult('warning', output),
  };
}

/** Of several entries with one name, the worst counts. */
async function measureAll(
  entry: CheckEntry,
  rules: CompiledItems,
  admitted: readonly ListedItem[],
  deps: ItemRunDeps,
): Promise<Map<string, PresentItem>> {
  const { clock } = deps.contexts.ofCheck(entry)();
  const present = new Map<string, PresentItem>();
  const cachedOrMeasured = async (item: ListedItem): Promise<PresentItem> => {
    const cached = cachedItem(entry, item);
    cached.outcome ??= await measure(entry, rules, item, deps);
    return cached.outcome;
  };
  for (let from = 0; from < admitted.length; from += PARALLEL_MAX) {
    const batch = admitted.slice(from, from + PARALLEL_MAX);
    for (const one of await Promise.all(batch.map(cachedOrMeasured))) {
      const duplicate = present.get(one.name);
      if (duplicate === undefined || rankOf(one.result.state) < rankOf(duplicate.result.state))
        present.set(one.name, one);
    }
    entry.wait({ nowMs: clock.nowMs() });
  }
  return present;
}

async function measure(
  entry: CheckEntry,
  { rememberIf }: CompiledItems,
  item: ListedItem,
  { contexts, run }: ItemRunDeps,
): Promise<PresentItem> {
  const context = contexts.ofItem(entry, item);
  const result = await contexts.measure(entry, run, { item });
  const outcome = { is: 'present', ...item, result } as const;
  if (
    rememberIf === null ||
    parentOf(item) !== undefined ||
    entry.items.memoryOf(item.name).isRemembered
  )
    return { ...outcome, isRemembered: true };
  const value = await resolved(
    'remember_if',
    rememberIf,
    await contextOfCheck(entry.check, context),
  );
  if (!(value instanceof Missing)) return { ...outcome, isRemembered: isTrue(value) };
  // Otherwise a typo would leave the item unwatched.
  const doubt = missingValueResult(value);
  return { ...outcome, isRemembered: false, result: result.state === 'ok' ? doubt : result };
}

async function absence(
  entry: CheckEntry,
  { whenMissing, forgetIf, missingWarningIf, missingOutput }: CompiledItems,
  item: TrackedItem,
  { contexts, isMissing: isMissingElsewhere, isCoveredUnit }: ItemRunDeps,
): Promise<ItemOutcome> {
  const isMissing = holdingTest(entry, isMissingElsewhere);
  const { name } = item;
  if (!contexts.isItemEnabled(entry, name))
    return { is: 'ended', name, reason: 'disabled by an override' };
  const ended = { is: 'ended', name, reason: `${name} is no longer present` } as const;
  const around = await contextOfCheck(entry.check, contexts.ofItem(entry, item));
  if (whenMissing === 'ok' && staysOpen(item, 'ok', isMissing)) return { is: 'unmeasured', name };
  if (await isMet(forgetIf, around)) return ended;
  const mode = item.isRemembered ? whenMissing : 'forget';
  const output = missingOutput?.fill(around);
  const absent = (state: 'ok' | 'warning' | 'critical', text: string): ItemOutcome => {
    return { is: 'absent', name, result: plainResult(state, output ?? text) };
  };
  const isFailure = mode === 'warning' || mode === 'critical';
  if (isFailure && isUnitOfService(entry, name, isCoveredUnit)) return ended;
  if (isFailure)
    return absent(await severityOf(mode, missingWarningIf, around), `${name} is missing`);
  if (staysOpen(item, mode, isMissing)) return { is: 'unmeasured', name };
  if (mode !== 'ok' || !isRecovery(item, around.clock.wallMs())) return ended;
  return absent('ok', `${name} is OK`);
}

/** A pack's availability check already reports the unit that this item is a part of. */
function isPartOfOutage(item: TrackedItem, { isCoveredUnit }: ItemRunDeps): boolean {
  const unit = unitOf(item);
  return unit !== undefined && isCoveredUnit(unit);
}

/** A pack's availability check already reports this unit. */
function isUnitOfService(
  { check }: CheckEntry,
  name: string,
  isCoveredUnit: ItemRunDeps['isCoveredUnit'],
): boolean {
  return check.traits.itemKind === 'unit' && isCoveredUnit(name);
}

/** The need for a restart ends with the process, even if its service is now missing. */
function holdingTest(
  { check }: CheckEntry,
  isMissing: ItemRunDeps['isMissing'],
): ItemRunDeps['isMissing'] {
  return check.traits.resolvedBy === 'restart' ? () => false : isMissing;
}

async function severityOf(
  mode: 'warning' | 'critical',
  warningIf: Program | null,
  around: EvaluationContext,
): Promise<'warning' | 'critical'> {
  return (await isMet(warningIf, around)) ? 'warning' : mode;
}

function staysOpen(
  item: TrackedItem,
  mode: CompiledItems['whenMissing'],
  isMissing: ItemRunDeps['isMissing'],
): boolean {
  if (!isProblem(item.life.state)) return false;
  // Waiting for one more run lets another check notice that the item is missing.
  return mode === 'keep' || isMissing(item.name) || (mode === 'forget' && !item.isMissing);
}

function isRecovery({ life, hasFailed = false }: TrackedItem, wallMs: number): boolean {
  return isProblem(life.state) || (hasFailed && wallMs - life.sinceMs < RECOVERED_MS);
}

async function isMet(condition: Program | null, around: EvaluationContext): Promise<boolean> {
  if (condition === null) return false;
  // These conditions skip or forget an item, or lower its severity.
  const value = await resolved(
    'condition',
    { resolve: (context) => resolveCondition(condition, context, true) },
    around,
  );
  return !(value instanceof Missing) && isTrue(value);
}

async function resolved(
  key: string,
  program: Pick<Program, 'resolve'>,
  around: EvaluationContext,
): Promise<Value> {
  try {
    return await program.resolve(around);
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    return new Missing(`${key}: ${error.sentence}`);
  }
}
