import { expect, test } from 'vitest';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { mergeSaved } from '@/common/alerting/engine/merge-saved';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';

/** An open incident whose subjects have had these severities since these times. */
function logOf(id: string, openedMs: number, subjects: Record<string, [string, number]>) {
  const incident = {
    ...{ id, openedMs, joinedMs: openedMs, closedMs: null, isSettled: false, ack: null },
    subjects: Object.entries(subjects).map(([key, [severity, changedMs]]) => ({
      ...{ changedMs, worst: 'critical', isGone: false },
      condition: { key, severity, sinceMs: changedMs },
    })),
  };
  return { ...NOTHING_SAVED, incidents: [incident] } as unknown as SavedAlerts;
}

test('a new failure is no duplicate of one that ended in an incident that is still open', () => {
  const older = logOf('1', 0, { a: ['ok', 1_000], b: ['critical', 0] });
  const newer = logOf('2', 900_000, { a: ['critical', 900_000] });
  expect(mergeSaved(older, newer).incidents).toEqual([...older.incidents, ...newer.incidents]);
});
