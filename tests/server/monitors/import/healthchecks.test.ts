import { expect, test } from 'vitest';
import { planExport } from '@/server/monitors/import/plan-export';
import { readExport } from '@/server/monitors/import/read-export';

const UUID = '5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278';
const CHECK = { name: 'Backup', tags: 'prod  db', grace: 3_600, status: 'up', uuid: UUID };
const FILTERED = { timeout: 60, filter_http_body: true, failure_kw: '[ERROR], rc=1.,' };

const plan = (json: unknown, existing = []) =>
  [...planExport(readExport(JSON.stringify(json)).monitors, existing)].map(({ line }) => line);

test.each([
  [{ timeout: 86_400 }, { period: '1d', grace: '1h', tags: ['prod', 'db'], paused: false }],
  [
    { schedule: '15 5 * * MON', tz: 'Asia/Calcutta' },
    { schedule: '15 5 * * MON', timezone: 'Asia/Calcutta' },
  ],
  [{ schedule: '5/15 1,2/6 * * *' }, { schedule: '5-59/15 1,2-23/6 * * *' }],
  [{ schedule: '10-40/15 */6 * * *' }, { schedule: '10-40/15 */6 * * *' }],
  [{ timeout: 60, status: 'paused' }, { paused: true }],
  [{ timeout: 60 }, { read_output: 'signals' }],
  [{ timeout: 60, name: '' }, { title: 'Unnamed check' }],
  [{ timeout: 60, uuid: undefined, ping_url: `https://hc.example/ping/${UUID}` }, { period: '1m' }],
])('%o becomes %o', (check, definition) => {
  const [line] = plan({ checks: [{ ...CHECK, ...check }] });
  expect(line).toMatchObject({ error: '', definition });
  expect(JSON.stringify(line)).not.toContain(UUID);
});

test.each([
  [{ schedule: 'Mon *-*-* 03:00' }, /OnCalendar/],
  [{ timeout: 60, uuid: undefined, unique_key: 'a'.repeat(40) }, /read-only/],
  [{ timeout: 60, filter_http_body: true, success_kw: 'OK' }, /keywords/],
  [FILTERED, /keywords/],
  [{ ...FILTERED, success_kw: 'OK' }, /keywords/],
  [{ ...FILTERED, start_kw: 'BEGIN' }, /keywords/],
  [{ ...FILTERED, filter_default_fail: true }, /keywords/],
  [{ schedule: '0 4 * * *', tz: 'Mars/Olympus' }, /timezone/],
  [{}, /neither a period nor a schedule/],
])('%o is left out', (check, error) => {
  expect(plan({ checks: [{ ...CHECK, ...check }] })).toMatchObject([
    { outcome: 'unsupported', error: expect.stringMatching(error) },
  ]);
});

test('a check is recognised by its URL, not by its name', () => {
  const check = { ...CHECK, timeout: 60 };
  const [{ name, definition }] = plan(check);
  const existing = [{ name, definition: { ...definition, title: 'Renamed' } }];
  expect(
    plan([check, { ...check, name: 'Renamed', uuid: `0${UUID.slice(1)}` }], existing),
  ).toMatchObject([
    { outcome: 'exists', notes: ['Its title differs, and stays as it is here.'] },
    { outcome: 'add' },
  ]);
});

test.each([
  ['{"checks": [{"name": "a"', /invalid or incomplete/],
  ['{"error": "wrong api key"}', /error response: wrong api key/],
  ['{"endpoints": []}', /Unknown JSON/],
  ['[{"url": "https://a.example"}]', /Unknown JSON/],
])('%s is refused', (text, error) => {
  expect(() => readExport(text)).toThrow(error);
});

test('a list of targets that starts with an IPv6 address is not JSON', () => {
  expect(readExport('[2001:db8::1]:443')).toBeUndefined();
});

test('an import does not restore a revoked URL', () => {
  const check = { ...CHECK, timeout: 60 };
  const [{ name, definition }] = plan(check);
  const { imported_token: _, ...revoked } = definition;
  expect(plan(check, [{ name, definition: revoked }])).toMatchObject([
    { outcome: 'exists', notes: [expect.stringMatching(/does not accept the former URL/)] },
  ]);
});

test.each(['EST', 'MST'])('the zone %s is imported', (tz) => {
  expect(plan({ checks: [{ ...CHECK, schedule: '0 4 * * *', tz }] })).toMatchObject([
    { outcome: 'add', definition: { timezone: tz } },
  ]);
});
