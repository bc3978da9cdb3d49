import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { WEEKDAYS } from '@/common/alerting/engine/recurrence';
import { shiftOf } from '@/common/alerting/engine/route-calendar';
import { hoursText, type RouteHours, routeHours } from '@/common/alerting/route-hours';
import { TEST_SEED } from '../../../support/seed';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

const hoursOf = (edit: Partial<RouteHours>) =>
  routeHours.parse({ timeZone: 'Europe/Paris', ...edit });
const isOn = (hours: RouteHours, atMs: number) => shiftOf(hours, atMs).isAsked;

describe('the hours of a route', () => {
  const office = hoursOf({ weekdays: WEEKDAYS.slice(0, 5), from: '08:00', until: '18:00' });

  test('begin at the same hour in winter and in summer', () => {
    // The Fridays before the clocks of 2026 change, and the Mondays after.
    const spans = [Date.UTC(2026, 2, 27, 18), Date.UTC(2026, 9, 23, 18)].map((atMs) => {
      const { untilMs } = shiftOf(office, atMs);
      const { sinceMs, untilMs: endMs } = shiftOf(office, untilMs);
      return [sinceMs, endMs].map((one) => new Date(one).toISOString().slice(0, 16));
    });
    expect(spans).toEqual([
      ['2026-03-30T06:00', '2026-03-30T16:00'],
      ['2026-10-26T07:00', '2026-10-26T17:00'],
    ]);
  });

  test('that go past midnight belong to the day on which they begin', () => {
    const night = hoursOf({ weekdays: ['FR'], from: '22:00', until: '06:00' });
    // Saturday 05:59 and 06:00, Friday 05:00.
    const [inside, after, before] = [
      Date.UTC(2026, 5, 6, 3, 59),
      Date.UTC(2026, 5, 6, 4),
      Date.UTC(2026, 5, 5, 3),
    ];
    expect([inside, after, before].map((atMs) => isOn(night, atMs))).toEqual([true, false, false]);
  });

  test('merge when adjacent: a weekend does not restart on Sunday', () => {
    const weekend = hoursOf({ weekdays: ['SA', 'SU'] });
    const { sinceMs, untilMs } = shiftOf(weekend, Date.UTC(2026, 5, 7, 12));
    expect(untilMs - sinceMs).toBe(48 * HOUR);
  });

  test('in an unknown time zone are rejected with a suggestion', () => {
    expect(() => shiftOf(hoursOf({ timeZone: 'Europe/Pairs' }), 0)).toThrow(
      'Unknown time zone "Europe/Pairs"; expected a name such as Europe/Paris.',
    );
  });

  test.each([
    [office, 'Mon–Fri 08:00–18:00 in Europe/Paris'],
    [hoursOf({ weekdays: ['SU', 'SA'] }), 'Sat, Sun in Europe/Paris'],
    [hoursOf({ from: '22:00', until: '06:00' }), '22:00–06:00 in Europe/Paris'],
    [hoursOf({}), 'always in Europe/Paris'],
  ])('are described in text', (hours, words) => {
    expect(hoursText(hours)).toBe(words);
  });
});

const seed = TEST_SEED;
const timeOfDay = fc
  .tuple(fc.nat({ max: 23 }), fc.constantFrom('00', '30'))
  .map(([hour, minute]) => `${String(hour).padStart(2, '0')}:${minute}`);
const timeZone = fc.constantFrom(
  ...['Europe/Paris', 'America/New_York', 'Australia/Lord_Howe', 'Asia/Kolkata', 'UTC'],
);
/** Within 2026, to cover both DST transitions. */
const atMs = fc.nat({ max: 365 * 24 * 60 }).map((minute) => Date.UTC(2026, 0, 1) + minute * MINUTE);

test(`adjacent route hours leave no gap (seed ${seed})`, async () => {
  await fc.assert(
    fc.property(timeOfDay, timeOfDay, timeZone, atMs, (from, until, zone, now) => {
      fc.pre(from !== until);
      const day = hoursOf({ from, until, timeZone: zone });
      const night = hoursOf({ from: until, until: from, timeZone: zone });
      const clock = new Intl.DateTimeFormat('en-GB', {
        ...{ timeZone: zone, hour: '2-digit', minute: '2-digit' },
      });
      const shown = clock.format(now);
      const isDay = from < until ? shown >= from && shown < until : shown >= from || shown < until;
      expect(isOn(day, now) || isOn(night, now)).toBe(true);
      // Around a DST transition an hour is skipped or repeated.
      const isChanging = [-3 * HOUR, 3 * HOUR].some(
        (byMs) => clock.format(now + byMs) !== clock.format(now + byMs - 24 * HOUR),
      );
      if (!isChanging) expect([isOn(day, now), isOn(night, now)]).toEqual([isDay, !isDay]);
    }),
    { seed, numRuns: 300 },
  );
});
