import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { recurrenceWarnings } from '@/common/alerting/recurrence-warnings';
import { readTime, readTimeLeniently } from '@/common/base/read-time';
import { timeZoneProblem } from '@/common/base/time-zone';
import { enteredMonitor, monitorWarnings } from '@/common/monitoring/monitor';
import { validateText } from '@/common/packs/validate-text';

test.each([
  ['2027-01-03 22:00', 'Europe/Paris'],
  ['2027-1-3 2:00', 'UTC'],
  ['2027/07/03', 'America/New_York'],
  ['2027-07-03T02:00:30.5', 'Asia/Kathmandu'],
  ['2027-07-03T02:00Z', 'Europe/Paris'],
  ['2027-07-03 02:00:00 -0330', 'UTC'],
  ['2027-07-03T02:00+05:45', 'UTC'],
  ['2027-07-03 12:30 am', 'UTC'],
  ['Dec 24, 2027 6:30 PM', 'Europe/London'],
  ['Fri, 24 Dec 2027 12:00:00 GMT', 'Asia/Tokyo'],
  ['Fri Dec 24 12:00:00 UTC 2027', 'Asia/Tokyo'],
  ['2028-02-29 02:00', 'UTC'],
  ['2027-02-29 02:00', 'UTC'],
  ['2037-04-31 02:00', 'UTC'],
  ['2027-13-01 02:00', 'UTC'],
  ['2027-01-00 02:00', 'UTC'],
  ['2027-01-03 24:30', 'UTC'],
  ['2027-01-03 22:60', 'UTC'],
  ['2027-01-03 13:00 pm', 'UTC'],
  ['2024-03-31 02:30', 'Europe/Paris'],
  ['2024-03-31 03:00', 'Europe/Paris'],
  ['2024-10-06 02:15', 'Australia/Lord_Howe'],
  ['2024-09-08 00:00', 'America/Santiago'],
  ['2011-12-30 12:00', 'Pacific/Apia'],
  ['2027-01-03 22:00 CET', 'UTC'],
  ['2027-01-03 22:00 EET', 'UTC'],
  ['2027-07-03 22:00 GMT', 'Europe/London'],
  ['2027-07-03 22:00', 'CET'],
])('%s in %s is read or refused as by GNU date', { tags: ['gnu'] }, (text, zone) => {
  const env = { PATH: process.env.PATH, TZ: zone };
  const { status, stdout } = spawnSync('date', ['-d', text, '+%s%3N'], { env });
  expect(readTime(text, zone).atMs).toBe(status === 0 ? Number(stdout) : Number.NaN);
});

test.each([
  ['2037-04-31 02:00', /last day is 2037-04-30/],
  ['2027-03-28 02:30', /does not exist in Europe\/Paris .* 2027-03-28 03:30/],
  ['2027-07-03 02:00 BST', /Europe\/London/],
  ['2027-07-03 22:00 CET', /Europe\/Paris or \+02:00 .* \+01:00/],
  ['2027-07-03 22:00 met', /\+02:00 .* \+01:00/],
  ['3 Jul 2027 22:00 EET', /\+03:00 .* \+02:00/],
  ['Sat Jul 3 22:00:00 WET 2027', /\+01:00 .* \+00:00/],
  ['2027-03-28 03:00 CET', /\+02:00 .* \+01:00/],
  ['03/04/2027 02:00', /such as "2027-01-03 22:00"/],
])('%s is refused with a suggestion', (text, problem) => {
  expect(readTime(text, 'Europe/Paris').problem).toMatch(problem);
});

test.each([
  ['BST', 'Europe/London'],
  ['ist', 'Europe/Dublin'],
  ['EST', 'America/New_York'],
  ['CST', 'Asia/Shanghai'],
  ['AST', 'America/Halifax'],
  ['CEST', 'Europe/Paris'],
  ['PDT', 'America/Los_Angeles'],
  ['+02:00', 'Etc/GMT-2'],
  ['UTC-5', 'Etc/GMT+5'],
  ['New York', 'America/New_York'],
  ['Europe/Londn', 'Europe/London'],
])('the zone %s has the suggestion %s', (name, suggestion) => {
  expect(timeZoneProblem(name)).toContain(suggestion);
});

test.each(['UTC', 'utc', 'GMT', 'CET', 'Asia/Kolkata', 'US/Eastern', 'EST5EDT', 'Etc/GMT+5'])(
  'the zone %s is accepted',
  (name) => expect(timeZoneProblem(name)).toBeUndefined(),
);

test('a recurrence that ends on an impossible date has a warning', () => {
  const until = (date: string) =>
    recurrenceWarnings({ rule: `FREQ=DAILY;UNTIL=${date}`, timeZone: 'UTC' });
  expect(until('20270430T220000Z')).toEqual([]);
  expect(until('20270431')).toEqual([expect.stringContaining('2027-04-30')]);
});

test.each(['PST', 'EST', 'ist', 'CST', 'BST'])('a heartbeat in %s has a warning', (timezone) => {
  const heartbeat = { type: 'heartbeat', schedule: '0 3 * * *', timezone };
  expect(monitorWarnings(enteredMonitor.parse(heartbeat))).toEqual([
    expect.stringMatching(/^timezone: ambiguous/),
  ]);
  const change = { path: 'monitors/targets/job.yaml', text: JSON.stringify(heartbeat) };
  expect(() => validateText(change, 'global')).not.toThrow();
});

test('the zone PST has the summer time of Los Angeles', () => {
  expect(readTime('2027-07-01 00:00', 'PST').atMs).toBe(Date.UTC(2027, 6, 1, 7));
});

test.each([
  ['2027-07-03 12:00 PST', '2027-07-03T20:00Z'],
  ['Jul 3 2027 12:00 EDT', '2027-07-03T16:00Z'],
  ['12/24/2027 12:00 UTC', '2027-12-24T12:00Z'],
  ['Fri Dec 24 2027 12:00:00 GMT+0100 (Central European Standard Time)', '2027-12-24T11:00Z'],
  ['2027-12', '2027-12-01T00:00Z'],
  ['2027-03-28 02:30', '2027-03-28T01:30Z'],
])('%s is leniently read as %s, with a warning', (text, exact) => {
  expect(readTimeLeniently(text, 'Europe/Paris')).toEqual({
    atMs: Date.parse(exact),
    warning: expect.stringContaining('is read as'),
  });
});

test.each(['2027-04-31 02:00', 'tomorrow', '2027-07-03 02:00 BST'])(
  '%s is always refused',
  (text) => {
    expect(readTimeLeniently(text, 'UTC').atMs).toBeNaN();
  },
);
