import type { CheckStatus } from '@/common/monitoring/check-status';
import { pickResultCodes, type ResultCodes } from '@/common/monitoring/check-traits';
import { byWorst, type Condition, isWorse, severityOfCheck } from './alert';

/** What can alert within a check: the check itself or one item. */
export type CheckSubject = Pick<
  Condition,
  'item' | 'severity' | 'sinceMs' | 'text' | 'isFlapping' | 'neverWorked' | 'isMissing'
> &
  ResultCodes;

type Status = Pick<
  CheckStatus,
  'state' | 'sinceMs' | 'output' | 'isFlapping' | 'neverWorked' | 'items'
> &
  ResultCodes;

export function checkKey(nodeId: string, check: string, item?: string): string {
  return `check:${nodeId}:${check}${item === undefined ? '' : `:${item}`}`;
}

/**
 * The subjects that have a result, including those that are OK. A check with items has a problem
 * of its own only while it cannot list them.
 */
export function checkSubjects(status: Status): CheckSubject[] {
  const { items = [] } = status;
  const ofItems = items
    .filter(({ state }) => state !== 'pending')
    .map((item) => ({
      item: item.name,
      ...subjectOf(item),
      ...(item.isMissing && item.state !== 'ok' && { isMissing: true }),
    }));
  if (status.state === 'pending') return ofItems;
  if (items.every(({ isOutdated }) => isOutdated)) return [subjectOf(status), ...ofItems];
  // While an item fails, the output is about that item.
  const { sinceMs } = status;
  const text = status.state === 'ok' ? status.output : '';
  return [{ severity: 'ok', sinceMs, text, isFlapping: false }, ...ofItems];
}

function subjectOf(status: Status): CheckSubject {
  const { state, sinceMs, output, isFlapping, neverWorked } = status;
  const severity = severityOfCheck(state);
  const facts = { ...(neverWorked && { neverWorked }), ...pickResultCodes(status) };
  return { severity, sinceMs, text: output, isFlapping, ...facts };
}

/**
 * An alert that opened before its check had items, as during an upgrade, continues for the items
 * that caused it. They open no alert of their own, so that it keeps its acknowledgement.
 * @param before the previously known problems
 */
export function withOpenChecks(
  conditions: readonly Condition[],
  before: readonly Condition[],
): readonly Condition[] {
  const known = new Set(before.filter(({ severity }) => severity !== 'ok').map(({ key }) => key));
  const open = before
    .filter((one) => one.kind === 'check' && one.item === undefined)
    .filter(({ severity }) => isWorse(severity, 'unknown'))
    .flatMap((whole) => {
      const failing = conditions
        .filter(({ key, severity }) => severity !== 'ok' && key.startsWith(`${whole.key}:`))
        .sort((a, b) => byWorst(a.severity, b.severity));
      return continued(whole, failing, known) ?? [];
    });
  const replaced = new Set(
    open.flatMap(({ key, continuedItems = [] }) => [
      key,
      ...continuedItems.map((item) => `${key}:${item}`),
    ]),
  );
  return [...conditions.filter(({ key }) => !replaced.has(key)), ...open];
}

/** @param failing the check's failing items, worst first */
function continued(
  whole: Condition,
  failing: readonly Condition[],
  known: ReadonlySet<string>,
): Condition | undefined {
  // An upgraded agent gives the start of the check's problem to the items that fail at once.
  const own = failing.filter(
    ({ key, item = '', sinceMs }) =>
      !known.has(key) &&
      (whole.continuedItems?.includes(item) ?? Math.abs(sinceMs - whole.sinceMs) < 1),
  );
  const [worst] = own;
  if (worst !== undefined) {
    const severity = isWorse(worst.severity, 'unknown') ? worst.severity : whole.severity;
    const continuedItems = own.map(({ item = '' }) => item);
    return { ...whole, severity, text: worst.text, continuedItems };
  }
  // If its causes are not known, it stays open until no item fails.
  const [any] = whole.continuedItems === undefined ? failing : [];
  return any && { ...whole, text: any.text };
}
