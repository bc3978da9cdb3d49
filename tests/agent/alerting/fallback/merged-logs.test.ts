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

/** A channel's log whose last message was at `lastMs`. */
function notifiedOf(lastMs: number, subjects: Record<string, object>): SavedAlerts {
  const notified = { channelId: 'ops', incidentId: '1', messages: 1, takenBy: null };
  return { ...NOTHING_SAVED, told: [{ ...notified, lastMs, subjects }] } as SavedAlerts;
}

const failing = { severity: 'critical', isFlapping: false };
const unconfirmed = { ...failing, isUnconfirmed: true };

test.each([
  ['a recovery', { ...failing, severity: 'ok', notifiedMs: 20 }],
  ['a recovery in flight', { ...unconfirmed, notifiedMs: 20 }],
  ['an improvement', { ...failing, severity: 'warning', notifiedMs: 20 }],
  ['the start of flapping', { ...failing, isFlapping: true, notifiedMs: 20 }],
  ['a late message', { ...unconfirmed, notifiedMs: 10 }],
])("%s outlasts another sender's later message about another subject", (_name, known) => {
  const first = notifiedOf(20, { a: known });
  const b = { ...failing, notifiedMs: 30 };
  const second = notifiedOf(30, { a: { ...failing, notifiedMs: 10 }, b });
  const merged = mergeSaved(first, second);
  expect(merged.told).toEqual(notifiedOf(30, { a: known, b }).told);
  expect(mergeSaved(second, first)).toEqual(merged);
  expect(mergeSaved(merged, second)).toEqual(merged);
});

test('a later message about the subject ends the doubt, also if its mark is merged again', () => {
  const crashed = notifiedOf(10, { a: { ...unconfirmed, notifiedMs: 20 } });
  const resent = notifiedOf(30, { a: { ...failing, notifiedMs: 30 } });
  expect(mergeSaved(crashed, resent)).toEqual(resent);
});

test('the log of an earlier version, which has no time per subject, counts as a whole', () => {
  const own = notifiedOf(20, { a: { ...failing, notifiedMs: 20 } });
  const recovered = { a: { ...failing, severity: 'ok' } };
  expect(mergeSaved(own, notifiedOf(30, recovered))).toEqual(notifiedOf(30, recovered));
  expect(mergeSaved(own, notifiedOf(10, recovered))).toEqual(own);
});

test('a duplicate that is notified again after its move awaits a closing message', () => {
  const older = logOf('0', 0, { a: ['critical', 0] });
  const logAt = (severity: string, notifiedMs: number) => ({
    ...logOf('1', 10, { a: [severity, notifiedMs] }),
    told: notifiedOf(notifiedMs, { a: { ...failing, severity, notifiedMs } }).told,
  });
  const merged = mergeSaved(mergeSaved(older, logAt('ok', 20)), logAt('critical', 30));
  expect(merged.told[0]?.subjects).toEqual({ 'a in 1': { ...failing, notifiedMs: 30 } });
});
