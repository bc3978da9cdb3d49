import { describe, expect, test } from 'vitest';
import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import { momentOf } from '@/common/base/zoned-time';
import { HOUR, MINUTE } from './fleet';

const PARIS = 'Europe/Paris';

/** The next spans, in the zone's local time. */
function spansOf(first: string, rule: string, { hours = 1, timeZone = PARIS, count = 4 } = {}) {
  const startsMs = momentOf(Date.parse(`${first}Z`), timeZone);
  const calendar = readCalendar({
    startsMs,
    durationMs: hours * HOUR,
    recurrence: { rule, timeZone },
  });
  const shown = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  const spans: string[] = [];
  let span = calendar.next(startsMs - 1);
  for (; span !== null && spans.length < count; span = calendar.next(span.endMs)) {
    spans.push(`${shown.format(span.startMs)} – ${shown.format(span.endMs).slice(11)}`);
  }
  return spans;
}

describe('a recurring silence', () => {
  test('keeps its hour when the clocks change', () => {
    expect(spansOf('2026-03-21T22:00', 'FREQ=WEEKLY;BYDAY=SA')).toEqual([
      '2026-03-21 22:00 – 23:00',
      '2026-03-28 22:00 – 23:00',
      '2026-04-04 22:00 – 23:00',
      '2026-04-11 22:00 – 23:00',
    ]);
  });

  test('shifts by the DST gap when its hour does not exist', () => {
    expect(spansOf('2026-03-28T02:30', 'FREQ=DAILY', { count: 3 })).toEqual([
      '2026-03-28 02:30 – 03:30',
      '2026-03-29 03:30 – 04:30',
      '2026-03-30 02:30 – 03:30',
    ]);
  });

  test('starts only at the first occurrence of a repeated hour', () => {
    const startsMs = momentOf(Date.UTC(2026, 9, 24, 2, 30), PARIS);
    const recurrence = { rule: 'FREQ=DAILY', timeZone: PARIS };
    const calendar = readCalendar({ startsMs, durationMs: 30 * MINUTE, recurrence });
    const second = calendar.next(startsMs + HOUR);
    expect(second?.startMs).toBe(Date.UTC(2026, 9, 25, 0, 30));
    expect(calendar.next(second?.endMs ?? 0)?.startMs).toBe(Date.UTC(2026, 9, 26, 1, 30));
  });

  test('keeps its duration across a DST change', () => {
    expect(spansOf('2026-03-28T23:00', 'FREQ=DAILY', { hours: 6, count: 2 })).toEqual([
      '2026-03-28 23:00 – 06:00',
      '2026-03-29 23:00 – 05:00',
    ]);
  });

  test.each([
    [
      'FREQ=WEEKLY;INTERVAL=2;BYDAY=MO,FR',
      ['2026-06-05', '2026-06-15', '2026-06-19', '2026-06-29'],
    ],
    ['FREQ=MONTHLY;BYDAY=2TU', ['2026-06-09', '2026-07-14', '2026-08-11', '2026-09-08']],
    ['FREQ=MONTHLY;BYDAY=-1FR', ['2026-06-26', '2026-07-31', '2026-08-28', '2026-09-25']],
    ['FREQ=MONTHLY;BYMONTHDAY=31', ['2026-07-31', '2026-08-31', '2026-10-31', '2026-12-31']],
    ['FREQ=MONTHLY;BYMONTHDAY=-1;COUNT=2', ['2026-06-30', '2026-07-31']],
    ['FREQ=MONTHLY', ['2026-06-03', '2026-07-03', '2026-08-03', '2026-09-03']],
    ['FREQ=WEEKLY;UNTIL=20260610', ['2026-06-03', '2026-06-10']],
    ['FREQ=DAILY;INTERVAL=3;UNTIL=20260609T075959Z', ['2026-06-03', '2026-06-06']],
    [
      'RRULE:FREQ=DAILY;BYDAY=SA,SU;WKST=MO',
      ['2026-06-06', '2026-06-07', '2026-06-13', '2026-06-14'],
    ],
  ])('%s', (rule, days) => {
    expect(spansOf('2026-06-03T10:00', rule).map((span) => span.slice(0, 10))).toEqual(days);
  });

  test('has no gap when occurrences overlap', () => {
    const startsMs = Date.UTC(2026, 5, 1);
    const recurrence = { rule: 'FREQ=DAILY;COUNT=3', timeZone: 'UTC' };
    const calendar = readCalendar({ startsMs, durationMs: 24 * HOUR, recurrence });
    expect(calendar.next(startsMs)).toEqual({ startMs: startsMs, endMs: startsMs + 72 * HOUR });
    expect(calendar.next(startsMs + 72 * HOUR)).toBeNull();
  });

  test.each([
    ['FREQ=HOURLY', 'expected FREQ=DAILY, WEEKLY or MONTHLY'],
    ['FREQ=WEEKLY;BYDAY=XX', 'expected MO, TU'],
    ['FREQ=WEEKLY;BYDAY=1MO', '1SU or -1FR in monthly rules'],
    ['FREQ=DAILY;INTERVAL=0', 'expected a number from 1 to 999'],
    ['FREQ=DAILY;BYSETPOS=1', 'with INTERVAL, BYDAY'],
    ['FREQ=DAILY;FREQ=DAILY', 'expected FREQ only once'],
    ['', 'expected FREQ=DAILY'],
  ])('rejects %j with a message', (rule, sentence) => {
    expect(() => spansOf('2026-06-03T10:00', rule)).toThrow(sentence);
  });

  test('rejects an unknown time zone with a message', () => {
    const recurrence = { rule: 'FREQ=DAILY', timeZone: 'Mars/Base' };
    const read = () => readCalendar({ startsMs: 0, durationMs: HOUR, recurrence });
    expect(read).toThrow(
      expect.objectContaining({
        code: 'INVALID',
        message: 'Unknown time zone "Mars/Base"; expected a name such as Europe/Paris.',
      }),
    );
  });
});
